/**
 * The store with its keys in an LSM tree on flash. Commands, sessions, leases, transactions and watches are those of
 * ../store.ts, and give the same replies and the same state. The parts in this folder replace the three that know the
 * arena: keys, the changes of history.ts, and the reads of view.ts.
 */
import { assert } from "../../assert";
import {
	COMPARE_AND_PUT,
	DELETE,
	DELETE_RANGE,
	EXPIRE,
	KEY_LENGTH,
	KEY_OFFSET,
	NUMBER,
	PUT,
	PUT_LEASED,
	REVOKE,
	TRANSACTION,
} from "../../command";
import { ENTRY_COMMAND } from "../../entry";
import { DATAGRAM_BYTES, type Limits } from "../../limits";
import { CREATE_REVISION, keyHeadBytes, MOD_REVISION, RECORD_HEAD_BYTES_MAX, VERSION } from "../../lsm/cursor";
import { type Tree, treeSectorsMin } from "../../lsm/tree";
import { CONFLICT, DONE, KEY_NOT_FOUND, NO_SPACE } from "../../reasons";
import type { Reply } from "../../reply";
import { capacityBytes } from "../capacity";
import { NO_LEASE } from "../leases";
import { Store } from "../store";
import { LsmHistory } from "./history";
import { LsmKeys } from "./keys";
import { LsmReader, LsmWriter, lastItemBytesMax } from "./snapshot";
import { LsmView } from "./view";

/** Bytes of a tombstone besides its key, at most: the array's head, four zeros, the key's head, and an empty value. */
const TOMBSTONE_BYTES = 8;

export class LsmStore extends Store {
	readonly tree: Tree;
	readonly lsmWriter: LsmWriter;
	readonly lsmReader: LsmReader;
	private readonly records: LsmKeys;
	private readonly changes: LsmHistory;

	constructor(limits: Limits, tree: Tree) {
		const keys = new LsmKeys(limits, tree);
		const history = new LsmHistory(keys, limits);
		super(limits, keys, history, new LsmView(keys, history));
		const least = treeSectorsMin(limits, capacityBytes(limits), tree.tables.flash.sectorSize);
		assert(tree.runs.sectors.length >= least, "the LSM tree has too few sectors for these limits");
		assert(lastItemBytesMax(limits) < DATAGRAM_BYTES, "a slice of a snapshot does not hold the manifest");
		this.tree = tree;
		this.records = keys;
		this.changes = history;
		this.lsmWriter = new LsmWriter(this, keys, limits);
		this.lsmReader = new LsmReader(this, keys, limits);
		this.writer = this.lsmWriter;
		this.stateReader = this.lsmReader;
	}

	override clear(): void {
		super.clear();
		this.records.clearAll();
	}

	protected override execute(reply: Reply, operation: number, bytes: Uint8Array, end: number): void {
		if (operation > COMPARE_AND_PUT && operation !== PUT_LEASED) return this.executeOther(reply, operation, bytes);
		const { command: row, records } = this;
		reply.set(this.checkSizes(operation), this.revision);
		if (reply.reason !== DONE) return;
		const keyLength = row[KEY_LENGTH];
		const isLive = records.fetch(bytes, row[KEY_OFFSET], keyLength);
		if (operation === DELETE) return this.removeFetched(reply, isLive);
		const lease = operation === PUT_LEASED ? this.leases.find(row[NUMBER]) : NO_LEASE;
		if (operation === PUT_LEASED && !this.takesKey(lease, reply)) return;
		if (operation === COMPARE_AND_PUT && (isLive ? records.numbers[MOD_REVISION] : 0) !== row[NUMBER]) {
			reply.reason = CONFLICT;
			if (isLive) this.describeFetched(reply);
			return;
		}
		const pair = row[KEY_OFFSET] - keyHeadBytes(keyLength);
		const length = end - pair;
		if (isLive ? records.used - records.pairLength + length > records.capacity : !records.admits(length)) {
			reply.reason = NO_SPACE;
			return;
		}
		this.revision = this.next();
		reply.revision = this.revision;
		this.changes.putFetched(isLive, this.revision, lease, bytes, pair, keyLength, length, reply);
	}

	private removeFetched(reply: Reply, isLive: boolean): void {
		if (!isLive) {
			reply.reason = KEY_NOT_FOUND;
			return;
		}
		this.revision = this.next();
		reply.revision = this.revision;
		this.describeFetched(reply);
		this.changes.removeFound(this.revision);
	}

	private describeFetched(reply: Reply): void {
		const { numbers } = this.records;
		reply.createRevision = numbers[CREATE_REVISION];
		reply.modRevision = numbers[MOD_REVISION];
		reply.version = numbers[VERSION];
	}

	/**
	 * Says whether the tree has room for what the next entry may write. If not, the tree's next steps make room. Unlike
	 * `Store.admits`, ask it about every entry, and apply none while a snapshot is being written. To count the keys of
	 * a range may take several turns: it says no meanwhile.
	 */
	override admits(type: number, bytes: Uint8Array, offset: number, length: number): boolean {
		const { long, transaction } = this;
		const operation = type === ENTRY_COMMAND ? this.reader.read(bytes, offset, length) : 0;
		let records = 0;
		let tombstones = 0;
		if ((operation >= PUT && operation <= COMPARE_AND_PUT) || operation === PUT_LEASED) records = 1;
		else if (operation === DELETE_RANGE || operation === TRANSACTION || operation === REVOKE || operation === EXPIRE) {
			if (!long.count(this.appliedIndex + 1, operation, bytes)) return false;
			if (operation === TRANSACTION) records = Math.min(transaction.operations, this.limits.operations);
			tombstones = long.keys;
		}
		const pairs = records === 0 ? 0 : length + records * RECORD_HEAD_BYTES_MAX;
		return this.tree.admits(records + tombstones, pairs + tombstones * (TOMBSTONE_BYTES + this.limits.keyBytes));
	}
}
