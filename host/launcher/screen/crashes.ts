/** Boards whose program stops them at each boot, so that they never elect a leader. */
import { Refusal } from "../../../platform/node/refusal.ts";

/** What a board prints before it restarts, and the stack below it (host/emulator/application-lines.ts). */
const CRASH = /^(uncaught exception|engine: |fault: )/;
const FRAME = /^at /;

export class Crashes {
	/** By id: the lines of the last crash. */
	readonly #lines = new Map<number, string[]>();
	/** The lines of a crash that a board has repeated, so that they are whole. */
	#repeated: readonly string[] = [];
	readonly #repeating = new Set<number>();

	/** @param text a line of a board's console */
	hear(id: number, text: string): void {
		const before = this.#lines.get(id);
		if (FRAME.test(text)) before?.push(`  ${text}`);
		if (!CRASH.test(text)) return;
		this.#lines.set(id, [text]);
		if (before === undefined) return;
		this.#repeated = before;
		this.#repeating.add(id);
	}

	/** @param members number of members @throws Refusal PROGRAM_CRASHES if the other boards are not a majority */
	check(members: number): void {
		if (2 * (members - this.#repeating.size) > members) return;
		throw new Refusal(
			"PROGRAM_CRASHES",
			`the boards restart again and again.\n${this.#repeated.join("\n")}\nCorrect the program, and repeat the command`,
		);
	}
}
