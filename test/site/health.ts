/** What the faults have done to each board. The promises take their conditions from here. */
import { RESET_POWER_ON, RESET_SOFTWARE, RESETS } from "../../core/text/resets.ts";
import type { Board } from "../../host/testing/board.ts";
import type { Boards } from "../../host/testing/boards.ts";
import { HOUR_MS } from "../../host/testing/faults/duration.ts";
import { isJoined } from "../../host/testing/network.ts";

/** Erasing flash blocks a board for less. */
const HANG_MS = 450;

/** A board without a majority leaves the router for less, to look for the others. */
const SEARCH_MS = 15_000;

/** A board that lives for less cannot join the Wi-Fi, elect a leader and post. */
const POSTING_MS = 3000;

/** A board is back in the Wi-Fi so long after its boot. */
const JOINING_MS = 10_000;

/** A new board has joined its cluster by then. */
const SETTLING_MS = 20_000;

type Place = "timer" | "loop" | "watch" | "onStart" | "onStop";
type Delays = { delay(milliseconds: number): void };

/** It has no stack, because the boards pass that on, and a run must not depend on the folder of the sources. */
export function plantedError(): Error {
	return Object.assign(new Error("on purpose"), { stack: "" });
}

export class Health {
	members: readonly Board[] = [];
	/** The members that have power and a good link to a majority, and that no fault makes sick. */
	reachable: readonly Board[] = [];
	/** Those of them whose program runs. */
	working: readonly Board[] = [];
	/** The members that have power and no fault, while the network has none. A restart of their own does not change that. */
	served: readonly Board[] = [];
	/** The members that have no power. */
	dark: readonly Board[] = [];
	/** The members that have booted since the last step, which may never have seen them without power. */
	rebooted: readonly Board[] = [];
	/** True if the reachable boards are a majority, and none has dropped out in this step. */
	hasMajority = false;
	/** The same for the working boards. */
	isCalm = false;
	/** True if all members work. */
	isWhole = false;
	/** How often a working board has dropped out. */
	dropouts = 0;
	/** Since when a sick minority is the only fault. */
	sickSinceMs = Infinity;
	/** True once a program has thrown. */
	hasFailed = false;
	/** True while the operator's computer runs a witness. */
	hasWitness = false;
	readonly sick = new Set<number>();
	readonly worn = new Set<number>();
	/** The boards whose program has thrown, and has not been started again. */
	readonly crashed = new Set<number>();
	/** The boards that have not started their program since their last boot. */
	readonly unstarted = new Set<number>();
	/** By id: when the program has last thrown or hung, unless the board has been switched on since. */
	readonly failedMs = new Map<number, number>();
	/** By id: how often the board has got its power back, when it has last booted, and whether by its own decision. */
	readonly restarts = new Map<
		number,
		{ readonly powerCuts: number; readonly lastMs: number; readonly isOwn: boolean }
	>();
	/** By id of each board that has settled in its cluster: its power cuts since, each within an hour of the boot before. */
	readonly cutsInARow = new Map<number, number>();
	/** The boards whose last boot was a brown-out. */
	readonly brownedOut = new Set<number>();
	/** By id: what the program runs into. */
	readonly traps = new Map<number, (place: Place, timer: Delays) => void>();
	/** By id: when the board was last reachable. */
	readonly reachableMs: number[] = [];
	readonly #boots = new Map<Board, number>();
	/** By id: since when the board has worked. */
	readonly #sinceMs: number[] = [];
	/** By id: when the board was last online, unless a fault has taken its internet since. */
	readonly #onlineMs: number[] = [];
	/** By id: where the board's log has ended when it last ran. */
	readonly #lastIndexes: number[] = [];
	#nowMs = 0;

	/** True if no member has run for long enough to post, as when each start of a load browns all boards out. */
	get isRestarting(): boolean {
		return this.members.every(
			({ id, isOn }) => !isOn || this.#nowMs < (this.restarts.get(id)?.lastMs ?? 0) + POSTING_MS,
		);
	}

	strike(id: number, place: Place, timer: Delays): void {
		this.traps.get(id)?.(place, timer);
	}

	crash(id: number, place: Place = "timer"): never {
		this.noteCrash(id, place);
		throw plantedError();
	}

	/** The program has a failure that counts towards safe mode. */
	noteCrash(id: number, place: Place = "loop"): void {
		if (place !== "onStart" && place !== "onStop") this.crashed.add(id);
		this.hasFailed = true;
		this.failedMs.set(id, this.#nowMs);
	}

	noteBoot(id: number, reason: number): void {
		this.unstarted.add(id);
		if (reason === RESET_POWER_ON) this.failedMs.delete(id);
		const cut = Number(/power|brown/.test(RESETS[reason]));
		if (RESETS[reason] === "brown-out") this.brownedOut.add(id);
		else this.brownedOut.delete(id);
		const inARow = this.cutsInARow.get(id);
		if (inARow !== undefined) this.cutsInARow.set(id, (this.hasBootedLately(id) ? inARow : 0) + cut);
		const powerCuts = (this.restarts.get(id)?.powerCuts ?? 0) + cut;
		this.restarts.set(id, { powerCuts, lastMs: this.#nowMs, isOwn: reason === RESET_SOFTWARE });
	}

	/** True if the board's last boot is less than an hour ago by any clock. */
	hasBootedLately(id: number): boolean {
		return this.#nowMs < (this.restarts.get(id)?.lastMs ?? 0) + 0.98 * HOUR_MS;
	}

	noteStart(id: number): void {
		this.crashed.delete(id);
		this.unstarted.delete(id);
	}

	works(id: number): boolean {
		return this.working.some((board) => board.id === id);
	}

	/** @returns for how long the board has worked without a break */
	workedMs(id: number): number {
		return this.works(id) ? this.#nowMs - this.#sinceMs[id] : 0;
	}

	/** True if the board has been reachable within that time. */
	wasReachable(id: number, withinMs: number): boolean {
		return this.#nowMs <= this.reachableMs[id] + withinMs;
	}

	/** True if the board can reach the server. It is no excuse that it has left the router by itself for a moment. */
	hasInternet(id: number): boolean {
		return this.#nowMs < this.#onlineMs[id] + SEARCH_MS;
	}

	/** True if only other boards have been sick since that time. */
	isSpared(id: number, sinceMs: number): boolean {
		return sinceMs >= this.sickSinceMs && !this.sick.has(id);
	}

	/** True if the board has power and time for its program, whatever the network does. */
	isAwake(board: Board, nowMs: number): boolean {
		const isSameBoot = this.#boots.get(board) === board.boots;
		return board.isOn && isSameBoot && !this.sick.has(board.id) && board.chip.busyUntilMs < nowMs + HANG_MS;
	}

	/** A witness refuses its vote if it knows an entry that only a missing board has (docs/operate.md). */
	#mayWitnessRefuse(members: readonly Board[], reachable: readonly Board[]): boolean {
		for (const { id, member } of members) if (member) this.#lastIndexes[id] = member.raft.log.lastIndex;
		const lastIndexOf = (boards: readonly Board[]) => Math.max(...boards.map(({ id }) => this.#lastIndexes[id] ?? 0));
		return lastIndexOf(members) > lastIndexOf(reachable);
	}

	#followInternet({ network, nowMs }: Boards): void {
		for (const { chip, id } of network.members)
			if (!chip.isOn || !network.hasInternet || network.ssid === "" || network.outOfRange.has(chip.mac))
				this.#onlineMs[id] = -Infinity;
			else if (chip.isOnline) this.#onlineMs[id] = nowMs;
	}

	#followService({ network, nowMs }: Boards): void {
		const { apart, isolates, links, lossPerMille, members, outOfRange, ssid } = network;
		const isSound = ssid !== "" && !isolates && lossPerMille + links.size + apart.size + outOfRange.size === 0;
		this.served = (isSound ? members : []).filter((board) => {
			const { isOwn, lastMs = 0 } = this.restarts.get(board.id) ?? {};
			const isIn = isJoined(board) || (isOwn && nowMs < lastMs + JOINING_MS);
			return isIn && board.isOn && !this.sick.has(board.id) && board.chip.busyUntilMs < nowMs + HANG_MS;
		});
	}

	update(boards: Boards): void {
		const { nowMs } = boards;
		const { members } = boards.network;
		this.#followInternet(boards);
		this.#followService(boards);
		const reachable = members.filter((board) => this.isAwake(board, nowMs) && !board.isCutOff);
		const working = reachable.filter(({ id }) => !this.crashed.has(id));
		const dropouts = this.working.filter((board) => !working.includes(board)).length;
		const voters = members.length + Number(this.hasWitness && this.#mayWitnessRefuse(members, reachable));
		this.hasMajority = 2 * reachable.length > voters && this.reachable.every((board) => reachable.includes(board));
		this.isCalm = 2 * working.length > voters && dropouts === 0;
		this.isWhole = working.length === members.length;
		this.dropouts += dropouts;
		this.rebooted = members.filter((board) => this.#boots.get(board) !== board.boots);
		this.dark = members.filter(({ isOn }) => !isOn);
		for (const { chip, id } of members)
			if (chip.isOn && chip.busyUntilMs > nowMs + 10 * HANG_MS) this.failedMs.set(id, nowMs);
		this.#nowMs = nowMs;
		for (const { id } of reachable) this.reachableMs[id] = nowMs;
		for (const { id } of working) if (!this.works(id)) this.#sinceMs[id] = nowMs;
		[this.members, this.reachable, this.working] = [members, reachable, working];
		for (const { id } of this.isCalm ? working : [])
			if (!this.cutsInARow.has(id) && this.workedMs(id) > SETTLING_MS) this.cutsInARow.set(id, 0);
		for (const board of members) this.#boots.set(board, board.boots);
	}
}
