/** Finds the ends of JSON objects that follow each other in a body, while their bytes arrive. */
const [QUOTE, BACKSLASH, OPENING, CLOSING] = Buffer.from('"\\{}');

export class Values {
	/** Bytes that earlier calls have looked at. */
	#at = 0;
	#depth = 0;
	#isInString = false;

	/**
	 * @param bytes all that follows the last object
	 * @returns the length of the next object with what precedes it; 0 if it is not whole yet
	 */
	measure(bytes: Uint8Array): number {
		while (this.#at < bytes.length) {
			const byte = bytes[this.#at++];
			if (byte === QUOTE) this.#isInString = !this.#isInString;
			else if (this.#isInString) this.#at += byte === BACKSLASH ? 1 : 0;
			else if (byte === OPENING) this.#depth++;
			else if (byte === CLOSING && --this.#depth <= 0) return this.#take();
		}
		return 0;
	}

	/** True if the bytes so far end inside an object or a string. */
	get isUnfinished(): boolean {
		return this.#depth > 0 || this.#isInString;
	}

	#take(): number {
		const length = this.#at;
		this.#at = 0;
		this.#depth = 0;
		return length;
	}
}
