/** A note in a file beside the member's flash file, such as `Host.note`. Its writer must bear that it may get lost. */
import { readFileSync, statSync, writeFileSync } from "node:fs";

const BYTES_MAX = 4096;

export class NoteFile {
	readonly path: string;
	/** Tells this flash file from a copy, and from an earlier one of the same name. */
	readonly #stamp: string;

	constructor(flashPath: string, extension = "leases") {
		const { birthtimeMs, ino } = statSync(flashPath);
		this.path = `${flashPath}.${extension}`;
		this.#stamp = `${ino}-${birthtimeMs} `;
	}

	read(): string {
		try {
			const text = statSync(this.path).size > BYTES_MAX ? "" : readFileSync(this.path, "utf8");
			// A write that was cut short may end within an id.
			return text.startsWith(this.#stamp) && text.endsWith("\n") ? text.slice(this.#stamp.length) : "";
		} catch {
			return "";
		}
	}

	write(text: string): void {
		try {
			writeFileSync(this.path, `${this.#stamp}${text}\n`);
		} catch {
			// A folder that cannot be written stops the member itself, with a better message.
		}
	}
}
