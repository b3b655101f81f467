/** What the programs of one run have done, for the report and the warnings. */
import type { Entity } from "../../../application/page/entity.ts";

export interface Output {
	/** The level with which the program has opened it. */
	readonly firstLevel: number;
	hasChanged: boolean;
}

/** The slow timers that have the same callback and about the same delay. */
export interface TimerKind {
	readonly name: string;
	/** The file and the line. */
	readonly where: string;
	readonly delayMs: number;
	hasFired: boolean;
}

/** @returns the same text for warnings that differ only in their figures, and not in the line that they name */
export function kindOf(warning: string): string {
	return warning.replace(/(?<![:\d])\d[\d.,]*( (s|minutes|hours|days|years)\b)?/g, "");
}

export class Usage {
	writes = 0;
	/** The writes that have succeeded, and those among them that `writes` counts. */
	readonly applied = { all: 0, own: 0 };
	timerCalls = 0;
	handovers = 0;
	/** Whether a program has set the clock of `Date`, has read the date or the hour from it, and has called `timeOfDay`. */
	readonly clock = { set: false, read: false, shared: false };
	/** By pin. */
	readonly outputs = new Map<number, Output>();
	/** By name of a job: the id of the board that has started it last. */
	readonly holders = new Map<string, number>();
	/** The jobs of which a board has written an output while it did not hold the job. */
	readonly fedOnStandby = new Set<string>();
	readonly timers = new Map<string, TimerKind>();
	/** By key: the entities that the program has given to `servePage`. */
	readonly entities = new Map<string, Entity>();
	/** By the line of each call whose failure has ended a function: the warning. */
	readonly ended = new Map<string, string>();
	/** The arrays that have kept growing, in a program that never shortens one. */
	readonly appended = new Set<string>();
	/** By the form of a key, such as "log/N": when each such key was written. It is null once a key was written twice. */
	readonly newKeys = new Map<string, Map<string, number> | null>();
	readonly #warned = new Set<string>();
	readonly #noted = new Set<string>();
	readonly #onWarning: (text: string) => void;
	readonly #onNote: (text: string) => void;

	constructor(onWarning: (text: string) => void, onNote: (text: string) => void) {
		this.#onWarning = onWarning;
		this.#onNote = onNote;
	}

	/** Passes on the first warning of each kind. */
	warn(text: string): void {
		if (this.#warned.has(kindOf(text))) return;
		this.#warned.add(kindOf(text));
		this.#onWarning(text);
	}

	/** Passes on a remark about something that may be intended, once. Unlike a warning, it never fails a strict test. */
	note(text: string): void {
		if (this.#noted.has(text)) return;
		this.#noted.add(text);
		this.#onNote(text);
	}

	noteOutput(pin: number, level: number): void {
		const output = this.outputs.get(pin);
		if (output === undefined) this.outputs.set(pin, { firstLevel: level, hasChanged: false });
		else output.hasChanged ||= level !== output.firstLevel;
	}

	noteStart(job: string, id: number): void {
		if ((this.holders.get(job) ?? id) !== id) this.handovers++;
		this.holders.set(job, id);
	}

	/** The first two parameters are those of `Observer.onWrite`. */
	noteWrite(call: string, outcome: string, nowMs: number): void {
		if (outcome === "") this.writes++;
		// A state machine of one's own refuses by its own rules.
		if (outcome === "NO_SPACE" && call !== "submit")
			this.warn("a write has failed, because the store or a queue is full. Remove what is old");
		if (outcome !== "done") return;
		this.applied.own++;
		for (const [, key] of call.matchAll(/(\S+) = "/g)) {
			const form = key.replace(/-?\d+/g, "N");
			const keys = this.newKeys.has(form) ? this.newKeys.get(form) : new Map();
			this.newKeys.set(form, keys && !keys.has(key) ? keys.set(key, nowMs) : null);
		}
	}

	/** An outage or a full store has failed the call at this line, and the program has not caught the error. */
	noteUncaught(line: string, code: string): void {
		if (this.ended.has(line)) return;
		const warning = `a function has ended, because nobody catches the ${code} of the call at ${line}. An outage or a full store then crashes the program. Catch the error, or do not await the call`;
		this.ended.set(line, warning);
		this.warn(warning);
	}
}
