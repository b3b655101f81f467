/** What the read of a range keeps from one turn to the next. A node has one such read under way (read-queue.ts). */
import { type Limits, PROFILE_M } from "../../limits";
import { Bookmark } from "../../store/range";
import { PAGE_BYTES } from "../calls/responder";

export class Scan {
	/** null in a small arena: one turn reads all its keys, and its node has no memory to spare. */
	readonly bookmark: Bookmark | null;
	/** The page, and how many of its bytes are written. */
	readonly page: Uint8Array;
	end = 0;
	/** True if the first pair has turned out to be longer than the page that the client wants. */
	isLong = false;

	/** @param shared the responder's page, which keeps nothing for a later turn */
	constructor(limits: Limits, shared: Uint8Array) {
		const isLarge = limits.treeSectors !== undefined || limits.keys > PROFILE_M.keys;
		this.bookmark = isLarge ? new Bookmark(limits.keyBytes) : null;
		this.page = isLarge ? new Uint8Array(PAGE_BYTES) : shared;
	}

	get isPaused(): boolean {
		return this.bookmark?.isSet === true;
	}

	/** Makes the page empty, for a new read. */
	clear(): void {
		if (this.bookmark !== null) this.bookmark.isSet = false;
		this.end = 0;
		this.isLong = false;
	}
}
