/** A log file with a size limit: the older half moves to FILE.old, and is deleted later. */
import { appendFileSync, renameSync, statSync } from "node:fs";

export class BoundedLog {
	readonly path: string;
	readonly #halfBytes: number;
	#bytes: number;

	/** @param bytesMax limit for both files together; existing content stays and counts */
	constructor(path: string, bytesMax: number) {
		this.path = path;
		this.#halfBytes = Math.floor(bytesMax / 2);
		this.#bytes = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
	}

	/** Log lines are lost if the disk does not accept them; the boards continue without their log. */
	write(data: Buffer): void {
		try {
			this.#append(data);
		} catch {
			// The log is for people, who see the same lines on the screen.
		}
	}

	#append(data: Buffer): void {
		const bytes = data.length > this.#halfBytes ? data.subarray(data.length - this.#halfBytes) : data;
		if (this.#bytes > 0 && this.#bytes + bytes.length > this.#halfBytes) {
			renameSync(this.path, `${this.path}.old`);
			this.#bytes = 0;
		}
		appendFileSync(this.path, bytes);
		this.#bytes += bytes.length;
	}
}
