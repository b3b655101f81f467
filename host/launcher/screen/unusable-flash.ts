/** Boards that cannot use the content of their flash: they answer only status requests, and never vote. */
import { Refusal } from "../../../platform/node/refusal.ts";

/** The console line of such a board (firmware/board/board.ts, and firmware/qemu-node.ts). */
const LINE = /^(?:node answers its status only|journal): ([A-Z_]+)\b/;

export class UnusableFlash {
	readonly #reasons = new Map<number, string>();

	/** @param text a line of a board's console */
	hear(id: number, text: string): void {
		const match = LINE.exec(text);
		if (match !== null) this.#reasons.set(id, match[1]);
	}

	/**
	 * @param members number of members
	 * @param folder folder with the boards' data
	 * @throws Refusal with the journal's status, if the other boards are not a majority
	 */
	check(members: number, folder: string): void {
		const ids = [...this.#reasons.keys()].sort((a, b) => a - b);
		if (2 * (members - ids.length) > members) return;
		const reason = this.#reasons.get(ids[0]) ?? "";
		const advice =
			reason === "UNKNOWN_FORMAT"
				? "which a newer Balsa wrote: run that version, or give another --folder"
				: `which another version may have written. ${folder} has their keys, so keep it: run that version, or give another --folder`;
		throw new Refusal(reason, `boards ${ids.join(", ")} cannot use their flash, ${advice} for a new, empty cluster`);
	}
}
