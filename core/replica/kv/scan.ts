/** The progress of a range read that takes several turns. A node has at most one under way (calls/read-queue.ts). */
import { type Limits, PROFILE_M } from "../../limits.ts";
import { Bookmark } from "../../store/range.ts";
import { PAGE_BYTES } from "../calls/responder.ts";

export class Scan {
	/** null if the store is small: one turn then reads all its keys, and the node has no RAM to spare. */
	readonly bookmark: Bookmark | null;
	/** The page of the answer. */
	readonly page: Uint8Array;
	/** How many bytes of the page are written. */
	end = 0;
	/** True if the first pair has turned out to be longer than the page that the client wants. */
	isLong = false;

	/** @param shared the responder's page. Its content does not survive a turn, so only a small store uses it */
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
