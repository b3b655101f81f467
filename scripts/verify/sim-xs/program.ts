/**
 * Requests to the simulator on any engine, and the lines of the answer. Two engines did the same if their lines are
 * equal.
 */
import { drawOptions } from "../../../sim/options/options.ts";
import { simulate, Violation } from "../../../sim/run/run.ts";

/** Asks how the runs of these seeds end: one line of JSON each. */
interface RunsRequest {
	readonly kind: "runs";
	readonly seeds: readonly number[];
}

/** Asks what happens in one run, from the event numbered `from` up to the one numbered `to`. */
interface StepsRequest {
	readonly kind: "steps";
	readonly seed: number;
	readonly from: number;
	/** null for the end of the run. */
	readonly to: number | null;
	/** Prints a line with the trace hash after this many events; with 1, also every step as text. */
	readonly everyEvents: number;
}

export type Request = RunsRequest | StepsRequest;
export type Print = (line: string) => void;

/** The cost of a run. */
export interface Meter {
	readonly microseconds: number;
	/** Garbage collections during the run. */
	readonly collections: number;
	/** Largest use of memory before a collection, in this run and in earlier ones of the same process. */
	readonly slotsPeak: number;
	readonly chunkBytesPeak: number;
}

/** The beginning of a line with the cost. */
export const METER = "meter ";

/** Carries out a request. */
export function perform(request: Request, print: Print): void {
	if (request.kind === "steps") return steps(request, print);
	for (const seed of request.seeds) print(endOf(seed));
}

/** The end of a run. */
export interface End {
	readonly seed: number;
	readonly hash: string;
	/** Number of the clients' calls. */
	readonly calls: number;
}

/** @returns the number as eight hexadecimal digits */
function hex(hash: number): string {
	return hash.toString(16).padStart(8, "0");
}

function endOf(seed: number): string {
	try {
		const { events, history, matrix, operations, traceHash, ...counts } = simulate(drawOptions(seed));
		const end: End = { seed, hash: hex(traceHash), calls: history.operations.length };
		return JSON.stringify({ ...end, events, ...counts, ...operations });
	} catch (error) {
		if (!(error instanceof Violation)) throw error;
		const { atMs, history, message, traceHash } = error;
		const end: End = { seed, hash: hex(traceHash), calls: history.operations.length };
		return JSON.stringify({ ...end, atMs, violation: message });
	}
}

function steps(request: StepsRequest, print: Print): void {
	const { everyEvents, from, seed } = request;
	const to = request.to ?? Infinity;
	let seen = 0;
	let told = from;
	const inWords = (line: string) => {
		if (everyEvents === 1 && seen >= from && seen < to) print(`  ${line}`);
	};
	const follow = (events: number, hash: number) => {
		seen = events;
		if (events < told || events > to) return;
		told = events + everyEvents;
		print(`event ${events}: ${hex(hash)}`);
	};
	try {
		simulate(drawOptions(seed), inWords, follow);
	} catch (error) {
		if (!(error instanceof Violation)) throw error;
		if (seen <= to) print(`violation: ${error.message}`);
	}
}
