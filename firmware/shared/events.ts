/** Prints what happens in a node, one sentence an event, for people who read the console. */
import type { Trace } from "../../core/ports.ts";
import { eventText } from "../../core/text/event-text.ts";

/** Events are rare: elections, snapshots, faults. Steady state prints nothing, and so allocates nothing. */
export class ConsoleTrace implements Trace {
	/** Node ids by peer slot: set it when the node runs. Until then, sentences name slots. */
	ids: ArrayLike<number> | null = null;
	readonly #print: (line: string) => void;

	constructor(print: (line: string) => void) {
		this.#print = print;
	}

	memory(bytes: number): ArrayBufferLike {
		return new SharedArrayBuffer(bytes);
	}

	event(event: number, a: number, b: number, c: number): void {
		this.#print(eventText(event, a, b, c, this.ids));
	}
}
