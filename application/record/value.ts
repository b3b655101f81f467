/**
 * The value of an output's record (record.ts). It always has 64 bytes, so that it can be overwritten in a full store:
 *
 *   resting 0000000012 starts 0000003600 s 00000000002a 00000000002f
 *   state                     time on      holder       enrolled
 *
 * A holder announces a start before its pin rises. That state, "starting", is written as "on" with one more digit of
 * starts, so a board of 0.8.0 reads it as "on".
 *
 * An output of `Cluster.output` has no job. Its `enrolled` is NO_JOB, and its `holder` is the id of its board's lease.
 */

export type OutputState = "on" | "off" | "resting" | "unknown";
export type StoredState = OutputState | "starting";

export interface RecordValue {
	readonly state: StoredState;
	readonly starts: number;
	readonly seconds: number;
	/** Identifies the board that has written the output's state, by its position in the queue to run the job. */
	readonly holder: number;
	/**
	 * Boards queue up to run the output's job. All boards up to this queue position have promised to store the output's
	 * state whenever they switch it, so a stored "off" can be trusted while one of them runs the job.
	 */
	readonly enrolled: number;
}

/** An output's state, running hours and number of starts, for display. The counts are missing if none are stored. */
export interface OutputReading {
	readonly state: OutputState;
	readonly hours?: number;
	readonly starts?: number;
}

const COUNT_MAX = 9_999_999_999;
const STARTING = "on     0";
export const NO_JOB = 0xffff_ffff_ffff;

/** Parses an output pin's stored on/off state, start count and running time. Returns undefined for other text. */
export function recordOf(text = ""): RecordValue | undefined {
	const found = /^(on|off|resting|unknown) +(\d+) starts (\d+) s ([\da-f]+) ([\da-f]+)$/.exec(text);
	if (!found) return undefined;
	return {
		state: text.startsWith(STARTING) ? "starting" : (found[1] as OutputState),
		starts: Number(found[2]),
		seconds: Number(found[3]),
		holder: Number.parseInt(found[4], 16),
		enrolled: Number.parseInt(found[5], 16),
	};
}

export function recordText({ enrolled, holder, seconds, starts, state }: RecordValue): string {
	const count = (number: number) => String(Math.min(number, COUNT_MAX)).padStart(10, "0");
	const position = (number: number) => number.toString(16).padStart(12, "0");
	const word = state === "starting" ? STARTING : state.padEnd(8);
	return `${word}${count(starts)} starts ${count(seconds)} s ${position(holder)} ${position(enrolled)}`;
}

/** @returns the lease of the board that has written the state, if the output has no job; otherwise 0 */
export function leaseOf(value: RecordValue | undefined): number {
	return value?.enrolled === NO_JOB ? value.holder : 0;
}

/**
 * @param front the position of the first board in the queue to run the output's job; 0 if that queue is empty
 * @returns `front`, or what stands for it if the output has no job: its board's lease while that lives, and then 0
 */
export function frontFor(lease: number, leases: { hasLease(id: number): boolean }, front: number): number {
	if (lease === 0) return front;
	return leases.hasLease(lease) ? lease : 0;
}

export function isOff(state: StoredState | undefined): boolean {
	return state === "off" || state === "resting";
}

/** An announced start counts as "on", because the pin may have risen. */
export function outputState({ state }: RecordValue): OutputState {
	return state === "starting" ? "on" : state;
}

/**
 * Returns the output's current state. The stored state is valid only while the board that wrote it holds the job. "Off"
 * is also valid while no board holds the job.
 * @param front the position of the first board in the queue to run the output's job; 0 if that queue is empty
 */
export function presentState(value: RecordValue | undefined, front: number): OutputState {
	if (front === 0) return isOff(value?.state) ? "off" : "unknown";
	return value?.holder === front ? outputState(value) : "unknown";
}

/**
 * Turns the text that is stored for an output into its state, running hours and number of starts, for display.
 * @param front the position of the first board in the queue to run the output's job; 0 if that queue is empty
 */
export function outputReading(text: string | undefined, front = 0): OutputReading {
	const value = recordOf(text);
	const state = presentState(value, front);
	return value ? { state, hours: Math.floor(value.seconds / 36) / 100, starts: value.starts } : { state };
}
