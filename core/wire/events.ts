/** A page of a WATCH: the byte string of its response, a CBOR sequence of events (messages.cddl) as `Changes` writes it. */
import { NOT_CANONICAL, readIntegers } from "../bytes.ts";
import { EVENT_DELETION, EVENT_PUT, HAS_BEFORE, LACKS_BEFORE } from "../watch-flags.ts";
import { PAGE_BROKEN, PAGE_PAIR, PageReader } from "./page.ts";

/** What a key was before an event. Version 0 says that it did not exist, or that the watch does not want to know. */
class Before {
	createRevision = 0;
	modRevision = 0;
	version = 0;
	lease = 0;
	valueOffset = 0;
	valueLength = 0;
	/** True if the key existed, but the event with its value was too long. A read at the revision before has it. */
	isLeftOut = false;
}

/** Reads events one by one, in place. `modRevision` is the event's revision. */
export class EventReader extends PageReader {
	/** The key was deleted. Then only its key and `modRevision` are set. */
	isDeletion = false;
	readonly before = new Before();

	/** @returns PAGE_PAIR with the fields set, PAGE_END or PAGE_BROKEN */
	override next(bytes: Uint8Array): number {
		const { before } = this;
		let kind = 0;
		if (this.at < this.end) {
			const at = readIntegers(bytes, this.at, this.end, this.row, 0, 1);
			kind = this.fields[0];
			const change = kind & 3;
			if (
				at === NOT_CANONICAL ||
				at === this.end ||
				kind > EVENT_DELETION + LACKS_BEFORE ||
				(change !== EVENT_PUT && change !== EVENT_DELETION)
			)
				return PAGE_BROKEN;
			this.at = at;
		}
		const found = super.next(bytes);
		before.version = 0;
		before.isLeftOut = (kind & LACKS_BEFORE) !== 0;
		this.isDeletion = (kind & EVENT_DELETION) !== 0;
		return found === PAGE_PAIR && (kind & HAS_BEFORE) !== 0 ? this.nextBefore(bytes) : found;
	}

	private nextBefore(bytes: Uint8Array): number {
		const { before, fields } = this;
		let at = this.numbers(bytes, this.at);
		if (at === NOT_CANONICAL) return PAGE_BROKEN;
		before.createRevision = fields[0];
		before.modRevision = fields[1];
		before.version = fields[2];
		before.lease = fields[3];
		at = this.string(bytes, at);
		if (at === NOT_CANONICAL) return PAGE_BROKEN;
		before.valueOffset = at;
		before.valueLength = this.length;
		this.at = at + this.length;
		return PAGE_PAIR;
	}
}
