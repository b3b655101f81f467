/** The Wi-Fi network of a test, which can be split, and can lose and delay datagrams. */
import type { Random } from "../../sim/random";
import type { Board, Link } from "./board";
import { Air, type Datagram, TICK_MS } from "./esp32/air";

/** How late a datagram comes at most, in a network that loses some. */
const DELAY_MS_MAX = 1500;
const HEALTHY: Link = Object.freeze({});

export class TestNetwork extends Air {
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
	private late: { readonly dueMs: number; readonly board: Board; readonly datagram: Datagram }[] = [];
	private readonly random: Random;

	constructor(random: Random) {
		super();
		this.random = random;
	}

	override send(datagram: Datagram): void {
		const { apart, boards, devices, links, sender } = this;
		// The chips are the first devices.
		for (let at = boards.length; at < devices.length; at++) devices[at].hear(datagram);
		// What a board sends after `Timer.delay` must not overtake what it has done with its pins before.
		const blockedMs = TICK_MS * Math.max(0, Math.floor(((sender?.chip.turnMs ?? 0) - this.nowMs) / TICK_MS));
		for (const board of boards) {
			if (apart.size > 0 && sender !== null && apart.has(board) !== apart.has(sender)) continue;
			const isHealthy = links.size === 0 && this.lossPerMille === 0;
			const delayMs = isHealthy ? 0 : this.delayMs(links.get(sender) ?? HEALTHY, links.get(board) ?? HEALTHY);
			if (blockedMs + delayMs === 0) board.chip.hear(datagram);
			else if (delayMs < Infinity) this.late.push({ dueMs: this.nowMs + blockedMs + delayMs, board, datagram });
		}
	}

	/** @returns how long a datagram takes over two links; Infinity if it is lost */
	private delayMs(from: Link, to: Link): number {
		const { lossPerMille, random } = this;
		if (from.isMute || to.isDeaf || [from, to].some(({ loss }) => loss && random.chance(1000 * loss))) return Infinity;
		const delayMs = (from.delayMs ?? 0) + (to.delayMs ?? 0);
		if (lossPerMille === 0 || !random.chance(2 * lossPerMille)) return delayMs;
		return random.chance(500) ? delayMs + random.below(DELAY_MS_MAX) : Infinity;
	}

	/** Delivers the datagrams whose delay is over. */
	deliver(): void {
		if (this.late.length === 0) return;
		for (const { board, datagram, dueMs } of this.late) if (dueMs <= this.nowMs) board.chip.hear(datagram);
		this.late = this.late.filter(({ dueMs }) => dueMs > this.nowMs);
	}

	/** True if most members have power and an address and reach each other, and no link loses or delays datagrams. */
	get hasMajority(): boolean {
		const joined = this.members.filter(({ chip }) => chip.address !== "");
		const apart = joined.filter((board) => this.apart.has(board)).length;
		const isHealthy = this.lossPerMille === 0 && this.links.size === 0;
		return isHealthy && 2 * Math.max(apart, joined.length - apart) > this.members.length;
	}
}
