/**
 * Everything that happens in a run, as one number: two runs share it only if they were the same. The last events are
 * also kept in words, for people who look for the cause of a failure.
 */

import { eventText } from "../../core/text/event-text.ts";

/** Number of last steps that are kept in words. */
const KEPT = 60;

interface Step {
	readonly timeMs: number;
	/** 0 for none. */
	readonly node: number;
	/** What happened, in words. */
	readonly text: string;
}

export class RunTrace {
	/** u32, a hash of everything so far. */
	hash = 0;
	/** Called with each step. */
	onStep: ((step: Step) => void) | null = null;
	/** Called with each line; null keeps only the last few for `lines`. */
	private readonly print: ((line: string) => void) | null;
	private readonly steps: Step[] = [];
	private next = 0;

	constructor(print: ((line: string) => void) | null) {
		this.print = print;
	}

	/** Mixes in a number of up to 53 bits (the finalizer of MurmurHash3, public domain). */
	mix(value: number): void {
		this.mix32(value % 0x100000000);
		if (value >= 0x100000000) this.mix32(Math.floor(value / 0x100000000));
	}

	private mix32(value: number): void {
		let hash = Math.imul(this.hash ^ value, 0x85ebca6b);
		hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
		this.hash = (hash ^ (hash >>> 16)) >>> 0;
	}

	/** An event of a node's trace port. @param ids node ids by peer slot; undefined while the node starts */
	event(
		timeMs: number,
		node: number,
		event: number,
		a: number,
		b: number,
		c: number,
		ids: ArrayLike<number> | undefined,
	): void {
		this.mix(timeMs);
		this.mix(node * 100 + event);
		this.mix(a);
		this.mix(Math.max(b, 0));
		this.mix(Math.max(c, 0));
		this.keep({ timeMs, node, text: eventText(event, a, b, c, ids ?? null) });
	}

	/** Adds another step, in words. @param node 0 for none */
	say(timeMs: number, node: number, text: string): void {
		this.mix(timeMs);
		this.mix(text.length * 10 + node);
		this.keep({ timeMs, node, text });
	}

	private keep(step: Step): void {
		this.onStep?.(step);
		if (this.print !== null) return this.print(lineOf(step));
		this.steps[this.next] = step;
		this.next = (this.next + 1) % KEPT;
	}

	/** @returns the last steps in words, the oldest first */
	lines(): string[] {
		const { next, steps } = this;
		return [...steps.slice(next), ...steps.slice(0, next)].map(lineOf);
	}
}

/** @returns the trace hash that `npm run sim` prints for runs that held, also for a single one */
export function hashOfRuns(hashes: Iterable<number>): number {
	let all = 0;
	for (const hash of hashes) all = Math.imul(all ^ hash, 0x85ebca6b) ^ (all >>> 13);
	return all >>> 0;
}

function lineOf({ node, text, timeMs }: Step): string {
	return `${String(timeMs).padStart(8)} ms  ${node === 0 ? "      " : `node ${node}`}  ${text}`;
}
