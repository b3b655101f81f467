/**
 * Changes keys on flash. The history itself stays in RAM, with the same events and the same rule for forgetting them as
 * beside an arena: both are part of the replicated state.
 */
import type { Limits } from "../../limits";
import { CREATE_REVISION, keyHeadBytes, LEASE, MOD_REVISION, RECORD_INTEGERS, VERSION } from "../../lsm/cursor";
import type { Reply } from "../../reply";
import type { Bookmark } from "../bookmark";
import { EVENT_CREATE, History } from "../history";
import { keyBytes, VERSION_MAX } from "../keys";
import type { Range } from "../range";
import type { LsmKeys } from "./keys";

export class LsmHistory extends History {
	private readonly records: LsmKeys;

	constructor(keys: LsmKeys, limits: Limits) {
		super(keys, limits);
		this.records = keys;
	}

	override put(revision: number, lease: number, bytes: Uint8Array, pair: number, length: number, reply: Reply): void {
		const keyLength = keyBytes(bytes, pair);
		const isLive = this.records.fetch(bytes, pair + keyHeadBytes(keyLength), keyLength);
		this.putFetched(isLive, revision, lease, bytes, pair, keyLength, length, reply);
	}

	/** As `put`, for the key that was fetched last. @param isLive the result of that */
	putFetched(
		isLive: boolean,
		revision: number,
		lease: number,
		bytes: Uint8Array,
		pair: number,
		keyLength: number,
		length: number,
		reply: Reply,
	): void {
		const { records } = this;
		const { numbers } = records;
		if (isLive) this.keepFound(revision);
		else {
			if (this.makeRoom(revision, length)) {
				const empty = records.withoutValue(bytes, pair, keyLength);
				this.restore(revision, records.bytes, empty, keyLength, keyHeadBytes(keyLength) + keyLength + 1);
			} else this.reader?.omits(revision, bytes, pair);
			numbers[CREATE_REVISION] = revision;
			numbers[VERSION] = 0;
		}
		numbers[MOD_REVISION] = revision;
		if (numbers[VERSION] < VERSION_MAX) numbers[VERSION]++;
		numbers[LEASE] = records.leaseIds[lease];
		records.write(bytes, pair, keyLength, length);
		reply.createRevision = numbers[CREATE_REVISION];
		reply.modRevision = revision;
		reply.version = numbers[VERSION];
	}

	/** Deletes the key that was found last. */
	removeFound(revision: number): void {
		this.deletedAt = revision;
		this.keepFound(revision);
		this.records.writeTombstone();
	}

	override removeRange(range: Range, lease: number, revision: number, bookmark: Bookmark): number {
		const { records } = this;
		let removed = 0;
		bookmark.resume(range);
		for (records.begin(range, lease, true); records.next(); removed++) this.removeFound(revision);
		records.mark(bookmark);
		return removed;
	}

	/** Moves the record that was found last from the live keys to the history. */
	private keepFound(revision: number): void {
		const { records } = this;
		records.drop();
		if (!this.makeRoom(revision, records.pairLength)) return this.reader?.omits(revision, records.bytes, records.pair);
		const row = this.restore(revision, records.bytes, records.pair, records.foundKeyLength, records.pairLength);
		for (let column = 0; column < RECORD_INTEGERS; column++)
			this.numbers[row + EVENT_CREATE + column] = records.numbers[column];
	}

	protected override mayFreeSlots(): boolean {
		return true;
	}
}
