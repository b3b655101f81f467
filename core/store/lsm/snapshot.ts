/**
 * The store in a snapshot slot of a node with its keys on flash. It is the stream of ../snapshot.ts up to the keys. In
 * their place stands one last item, which names them:
 *
 *   | 0xff | totals (totals.ts) | manifest (core/lsm/manifest.ts) | leases u8 | length u16 | crc u32 |
 *
 * No CBOR item begins with 0xff. The item can be found from the end of the stream: `length` counts all its bytes. Peers
 * never see it. They get the keys, which the node reads from its tables (core/replica/lsm/stream.ts).
 */
import { appendCrc32c, CRC32C_RESIDUE, crc32c } from "../../bytes";
import type { Limits } from "../../limits";
import { LEASE, RECORD_INTEGERS } from "../../lsm/cursor";
import { manifestBytesMax, readManifest, readNumber, writeManifest, writeNumber } from "../../lsm/manifest";
import { PRESENT, type Runs } from "../../lsm/runs";
import type { Contents } from "../contents";
import { keyBytes } from "../keys";
import { NO_LEASE } from "../leases";
import { StoreReader } from "../snapshot-reader";
import { StoreWriter } from "../snapshot-writer";
import type { LsmKeys } from "./keys";
import { type Totals, totalsBytes } from "./totals";

const MARK = 0xff;
/** Bytes of leases, length and checksum. */
const TRAILER_BYTES = 7;

/** @returns the most bytes of the last item */
export function lastItemBytesMax(limits: Limits): number {
	return 1 + totalsBytes(limits.leases) + manifestBytesMax(limits.treeSectors ?? 0) + TRAILER_BYTES;
}

/** Begins the last item. The caller adds the leases. @returns the offset after what was written */
export function beginLastItem(totals: Totals, target: Uint8Array, offset: number): number {
	target[offset] = MARK;
	return totals.writeNumbers(target, offset + 1);
}

/** Ends the last item that begins at `start`, after so many leases. @returns the offset after it */
export function endLastItem(runs: Runs, stack: number, leases: number, target: Uint8Array, start: number): number {
	const at = writeManifest(runs, stack, target, start + 1 + totalsBytes(leases));
	target[at] = leases;
	const end = writeNumber(target, at + 1, 2, at + TRAILER_BYTES - start);
	appendCrc32c(0, target, start, end - start);
	return at + TRAILER_BYTES;
}

/** @returns where the last item begins if `bytes[offset, end)` ends with one, else -1 */
export function findLastItem(bytes: Uint8Array, offset: number, end: number): number {
	if (end - offset < TRAILER_BYTES) return -1;
	const start = end - readNumber(bytes, end - TRAILER_BYTES + 1, 2);
	if (start < offset || start === end || bytes[start] !== MARK) return -1;
	return crc32c(0, bytes, start, end - start) === CRC32C_RESIDUE ? start : -1;
}

/** As `readManifest`, for the one in the last item `bytes[start, end)`. */
export function holdRuns(runs: Runs, stack: number, bytes: Uint8Array, start: number, end: number): boolean {
	const trailer = end - TRAILER_BYTES;
	return readManifest(runs, stack, bytes, start + 1 + totalsBytes(bytes[trailer]), trailer);
}

/** @returns bytes of the keys that the last item at `start` stands for */
export function keysBytesOf(bytes: Uint8Array, start: number): number {
	return readNumber(bytes, start + 1 + 8, 4);
}

/** Writes the items of a store whose memtable is empty. Nothing may be applied until they are written. */
export class LsmWriter extends StoreWriter {
	private readonly contents: Contents;
	private readonly records: LsmKeys;
	private readonly itemBytes: number;
	/** The stack whose manifest is written. */
	stack = PRESENT;

	constructor(store: Contents, records: LsmKeys, limits: Limits) {
		super(store);
		this.contents = store;
		this.records = records;
		this.itemBytes = lastItemBytesMax(limits);
	}

	override bytesMax(): number {
		return this.bytesBeforeKeys() + this.itemBytes;
	}

	protected override writeKeys(target: Uint8Array, offset: number, limit: number): number {
		const { leases } = this.contents;
		const { totals, tree } = this.records;
		if (limit - offset < this.itemBytes) return offset;
		let at = beginLastItem(totals, target, offset);
		for (let place = leases.after(0); place !== NO_LEASE; place = leases.after(leases.ids[place]))
			at = totals.writeLease(place, target, at);
		this.item++;
		return endLastItem(tree.runs, this.stack, leases.count, target, offset);
	}
}

/** Takes the keys of a stream that a peer sends, after they were checked. */
export interface KeySink {
	/**
	 * @param numbers the record's integers, and then offset and length of its key
	 * @param lease the rank of its lease among those of the snapshot, from 1 on; or NO_LEASE
	 * @returns false to refuse the stream
	 */
	takeKey(numbers: Float64Array, lease: number, bytes: Uint8Array, start: number, end: number): boolean;
}

/** Reads both forms: that of a slot, and that with the keys themselves. */
export class LsmReader extends StoreReader {
	/** Set while a peer's stream is verified. It must not have a manifest. */
	sink: KeySink | null = null;
	private readonly records: LsmKeys;

	constructor(store: Contents, records: LsmKeys, limits: Limits) {
		super(store, limits);
		this.records = records;
	}

	/** Leases of the stream that was read. */
	get leaseCount(): number {
		const free = this.leaseIds.indexOf(0);
		return free < 0 ? this.leaseIds.length : free;
	}

	override begin(load: boolean, integers: Float64Array, index: number): boolean {
		const isSound = super.begin(load, integers, index);
		// Even a state without items may have its last item.
		this.done = false;
		return isSound;
	}

	override take(bytes: Uint8Array, offset: number, end: number, isLast: boolean): number {
		let at = offset;
		for (;;) {
			if (this.item === this.keys && at < end && bytes[at] === MARK && this.sink === null)
				return isLast ? this.readLastItem(bytes, at, end) : at;
			this.done = this.item === this.items && isLast;
			if (this.item === this.items || !(isLast || end - at >= this.itemBytes)) return at;
			const after = this.readItem(bytes, at, end);
			if (after < 0 || (this.item >= this.keys && !this.passOn(bytes, at, after))) return -1;
			at = after;
			this.item++;
			if (this.sink === null && this.isSpent && at < end) return at;
		}
	}

	private passOn(bytes: Uint8Array, start: number, end: number): boolean {
		const { numbers, sink } = this;
		if (sink === null) return true;
		const lease = numbers[LEASE] === 0 ? NO_LEASE : this.leaseIds.indexOf(numbers[LEASE]) + 1;
		return sink.takeKey(numbers, lease, bytes, start, end);
	}

	private readLastItem(bytes: Uint8Array, start: number, end: number): number {
		const { records } = this;
		if (findLastItem(bytes, start, end) !== start) return -1;
		this.done = true;
		if (!this.isLoading) return end;
		records.totals.read(bytes, start + 1, this.leaseCount);
		records.takeTotals();
		return holdRuns(records.tree.runs, PRESENT, bytes, start, end) ? end : -1;
	}

	protected override loadKey(bytes: Uint8Array, pair: number, length: number): void {
		const { records } = this;
		for (let column = 0; column < RECORD_INTEGERS; column++) records.numbers[column] = this.numbers[column];
		records.write(bytes, pair, keyBytes(bytes, pair), length);
	}
}
