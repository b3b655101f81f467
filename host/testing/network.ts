/** The Wi-Fi network of a test, which can be split, and can lose and delay datagrams. */
import type { Board, Link } from "./board.ts";
import { Air, type Antenna, type Datagram, TICK_MS } from "./esp32/air.ts";

/** How late a datagram comes at most, in a network that loses some. */
const DELAY_MS_MAX = 1500;
const HEALTHY: Link = Object.freeze({});

export function isJoined({ chip }: Board): boolean {
	return chip.address !== "" && chip.radio.association.isServed;
}

export class TestNetwork extends Air {
	/** The name of the router whenever it is on. */
	name = "test";
	/** The members, and behind them the boards that are only clients. */
	boards: readonly Board[] = [];
	members: readonly Board[] = [];
	/** The board that is running. It is null for a sender that is not a board, which reaches all boards. */
	sender: Board | null = null;
	/** One side of a split. Two boards reach each other if both are in this set, or neither is. */
	apart: ReadonlySet<Board> = new Set();
	/** The links that are not healthy. */
	readonly links = new Map<Board | null, Link>();
	/** How many of a thousand datagrams are lost. The same number are delayed. */
	lossPerMille = 0;
	/** A computer beside the boards. Its `run` returns false if nothing was due. */
	computer: { hear(datagram: Datagram): void; run(): boolean } | undefined;
	private late: { readonly dueMs: number; readonly arrive: () => void }[] = [];

	override send(datagram: Datagram): void {
		const { boards, devices } = this;
		if (this.isolates) return;
		this.computer?.hear(datagram);
		// The chips are the first devices.
		for (let at = boards.length; at < devices.length; at++) devices[at].hear(datagram);
		for (const board of boards) this.carryTo(board, () => board.chip.hear(datagram));
	}

	override carry(to: Antenna, arrive: () => void): boolean {
		return this.carryTo(this.boardOf(to), arrive);
	}

	override reachesSender(from: Antenna | null): boolean {
		return this.delayMs(this.boardOf(from), this.sender) < Infinity;
	}

	private boardOf(antenna: Antenna | null): Board | null {
		return this.boards.find(({ chip }) => chip === antenna) ?? null;
	}

	private carryTo(board: Board | null, arrive: () => void): boolean {
		const { nowMs, sender } = this;
		// What a board sends after `Timer.delay` must not overtake what it has done with its pins before.
		const blockedMs = TICK_MS * Math.max(0, Math.floor(((sender?.chip.turnMs ?? 0) - nowMs) / TICK_MS));
		const delayMs = blockedMs + this.delayMs(sender, board);
		if (delayMs === 0) arrive();
		else if (delayMs < Infinity) this.late.push({ dueMs: nowMs + delayMs, arrive });
		return delayMs < Infinity;
	}

	/** @returns how long a datagram takes over the links of two boards; Infinity if it is lost */
	private delayMs(sender: Board | null, receiver: Board | null): number {
		const { apart, links, lossPerMille, random } = this;
		if (apart.size > 0 && sender && receiver && apart.has(receiver) !== apart.has(sender)) return Infinity;
		if (links.size === 0 && lossPerMille === 0) return 0;
		const [from, to] = [links.get(sender) ?? HEALTHY, links.get(receiver) ?? HEALTHY];
		if (from.isMute || to.isDeaf || [from, to].some(({ loss }) => loss && random.chance(1000 * loss))) return Infinity;
		const delayMs = (from.delayMs ?? 0) + (to.delayMs ?? 0);
		if (lossPerMille === 0 || !random.chance(2 * lossPerMille)) return delayMs;
		return random.chance(500) ? delayMs + random.below(DELAY_MS_MAX) : Infinity;
	}

	/** Delivers the datagrams whose delay is over. */
	deliver(): void {
		if (this.late.length === 0) return;
		for (const { arrive, dueMs } of this.late) if (dueMs <= this.nowMs) arrive();
		this.late = this.late.filter(({ dueMs }) => dueMs > this.nowMs);
	}

	/** Whether a board exchanges datagrams with most members through the router, without loss or delay. */
	reachesMajority(board: Board): boolean {
		const { apart, links, members } = this;
		const isLinked = (one: Board) => isJoined(one) && !links.has(one) && apart.has(one) === apart.has(board);
		if (!isLinked(board) || this.lossPerMille > 0 || this.isolates) return false;
		return 2 * members.filter(isLinked).length > members.length;
	}

	/** True if most members have power and an address and reach each other, and no link loses or delays datagrams. */
	get hasMajority(): boolean {
		const joined = this.members.filter(isJoined);
		const apart = joined.filter((board) => this.apart.has(board)).length;
		const isHealthy = this.lossPerMille === 0 && this.links.size === 0 && !this.isolates;
		return isHealthy && 2 * Math.max(apart, joined.length - apart) > this.members.length;
	}
}
