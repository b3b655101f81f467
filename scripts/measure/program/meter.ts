/** Stands in for the SDK's event loop, and counts what the board does in it. Time passes only while no timer is due. */
import { state } from "../../../firmware/emulated/chip/stand-ins.ts";
import { measureCollection } from "../../../platform/qemu/bare/collection";
import { counter, microseconds, NATIVE_STACK_PEAK, print } from "../../../platform/qemu/board";
import Timer from "./timer.ts";

/** Before this uptime, a chip's clock gives an integer of XS, and from then on a double. */
export const DOUBLE_MS = 2 ** 31;

export interface Row {
	readonly row: string;
	/** Of the median round, or the mean. Each round begins without garbage. */
	readonly instructions: number;
	/** Of all rounds. A turn is the callback of a timer with the promise jobs that follow it. */
	readonly longest_turn: number;
	readonly stack_bytes: number;
}

interface Options {
	/** True for the mean of the rounds, and not their median. */
	readonly isMean?: boolean;
	readonly rounds?: number;
	/** For a call that returns at once: how often a round makes it, because the clock counts only thousands. */
	readonly calls?: number;
	/** Comes before each round, and is not counted. */
	prepare?(round: number): unknown;
}

export function sleep(delayMs: number): Promise<void> {
	return new Promise((resolve) => Timer.set(resolve, delayMs));
}

/** Under -icount, a microsecond is 1,000 instructions. */
export class Meter {
	private turnStart = 0;
	private sum = 0;
	private longest = 0;

	/** The engine runs the promise jobs after each call. */
	turn(): void {
		this.endTurn();
		const chip = state();
		const { alarms } = chip;
		let alarm = alarms[0];
		for (let at = 1; at < alarms.length; at++) if (alarms[at].dueMs < alarm.dueMs) alarm = alarms[at];
		chip.nowMs = Math.max(chip.nowMs, alarm.dueMs);
		if (chip.nowMs < DOUBLE_MS) chip.nowMs |= 0;
		if (alarm.repeatMs === 0) Timer.clear(alarm);
		alarm.dueMs = chip.nowMs + alarm.repeatMs;
		this.turnStart = microseconds();
		alarm.callback();
	}

	private endTurn(): void {
		const spent = microseconds() - this.turnStart;
		this.sum += spent;
		this.longest = Math.max(this.longest, spent);
	}

	/** Prints a `Row`. A round lasts from the call until its promise resolves. */
	async row(row: string, call: (round: number) => unknown, options: Options = {}): Promise<void> {
		const { calls = 1, isMean = false, prepare, rounds = 3 } = options;
		const sums: number[] = [];
		let [longest, stack_bytes] = [0, 0];
		for (let round = 0; round < rounds; round++) {
			await prepare?.(round);
			await sleep(1);
			measureCollection();
			this.sum = this.longest = 0;
			this.turnStart = microseconds();
			for (let made = 1; made < calls; made++) call(round);
			const result = call(round) as Promise<void> | undefined;
			if (result?.then) await result;
			this.endTurn();
			sums.push(this.sum);
			longest = Math.max(longest, this.longest);
			stack_bytes = Math.max(stack_bytes, counter(NATIVE_STACK_PEAK));
		}
		sums.sort((one, other) => one - other);
		const typical = isMean ? sums.reduce((one, other) => one + other) / rounds : sums[rounds >> 1];
		const [instructions, longest_turn] = [typical, longest].map((count) => Math.round((1000 * count) / calls));
		print(JSON.stringify({ row, instructions, longest_turn, stack_bytes } satisfies Row));
	}
}
