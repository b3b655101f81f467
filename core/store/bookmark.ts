/** The key with which a pass over a range goes on in a later turn. The keys before it must not change meanwhile. */
import { copy } from "../bytes";
import type { Range } from "./range";

export class Bookmark {
	/** True from the pause of a pass until it goes on. */
	isSet = false;
	private readonly key: Uint8Array;
	private length = 0;

	constructor(keyBytes: number) {
		this.key = new Uint8Array(keyBytes);
	}

	set(bytes: Uint8Array, offset: number, length: number): void {
		copy(this.key, 0, bytes, offset, length);
		this.length = length;
		this.isSet = true;
	}

	/** Lets a range begin with the key, if one is set. */
	resume(range: Range): void {
		if (!this.isSet) return;
		// Mark: a pass over a range goes on in a later turn
		this.isSet = false;
		range.bytes = this.key;
		range.offset = 0;
		range.length = this.length;
	}
}
