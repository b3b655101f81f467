/**
 * The last item of the store's snapshot on a node that keeps its keys on flash. Such a snapshot is the stream of
 * ../snapshot.ts without the keys. Instead it ends with one item that says which tables hold the keys:
 *
 *   | 0xff | totals (totals.ts) | gap (gap.ts) | manifest (core/lsm/manifest.ts) | rows u8 | length u16 | crc u32 |
 *
 * The totals have one row for each lease. The gap is stored in additional rows, as far as the limit of leases allows,
 * so builds that do not know the gap skip it.
 *
 * No CBOR item begins with 0xff. The item can also be found from the end of the stream, because `length` counts all its
 * bytes. Peers never receive it: they get the keys, which the node reads from its tables (core/replica/lsm/stream.ts).
 */
import { appendCrc32c, CRC32C_RESIDUE, crc32c, fill } from "../../bytes.ts";
import type { Limits } from "../../limits.ts";
import { manifestBytesMax, readManifest, readNumber, writeManifest, writeNumber } from "../../lsm/manifest.ts";
import { PRESENT, type Runs } from "../../lsm/runs.ts";
import type { Manifest } from "../engine.ts";
import { type Leases, NO_LEASE } from "../leases.ts";
import type { Records } from "./records.ts";
import { LEASE_BYTES, type Totals, totalsBytes } from "./totals.ts";

const MARK = 0xff;
/** Bytes of the fields `rows`, `length` and `crc`. */
const TRAILER_BYTES = 7;

/**
 * Writes the start of the last item. The caller adds the rows of the leases.
 * @returns the offset after what was written
 */
export function beginLastItem(totals: Totals, target: Uint8Array, offset: number): number {
	target[offset] = MARK;
	return totals.writeNumbers(target, offset + 1);
}

/**
 * Writes the manifest and the trailer of the last item that begins at `start` and has `rows` rows.
 * @returns the offset after the item
 */
export function endLastItem(runs: Runs, stack: number, rows: number, target: Uint8Array, start: number): number {
	const at = writeManifest(runs, stack, target, start + 1 + totalsBytes(rows));
	target[at] = rows;
	const end = writeNumber(target, at + 1, 2, at + TRAILER_BYTES - start);
	appendCrc32c(0, target, start, end - start);
	return at + TRAILER_BYTES;
}

/** @returns the offset of the last item if `bytes[offset, end)` ends with one, else -1 */
export function findLastItem(bytes: Uint8Array, offset: number, end: number): number {
	if (end - offset < TRAILER_BYTES) return -1;
	const start = end - readNumber(bytes, end - TRAILER_BYTES + 1, 2);
	if (start < offset || start === end || bytes[start] !== MARK) return -1;
	return crc32c(0, bytes, start, end - start) === CRC32C_RESIDUE ? start : -1;
}

/** As `readManifest`, for the manifest in the last item `bytes[start, end)`. */
export function holdRuns(runs: Runs, stack: number, bytes: Uint8Array, start: number, end: number): boolean {
	const trailer = end - TRAILER_BYTES;
	return readManifest(runs, stack, bytes, start + 1 + totalsBytes(bytes[trailer]), trailer);
}

/** @returns the total bytes of the keys and values that the last item at `start` refers to */
export function keysBytesOf(bytes: Uint8Array, start: number): number {
	return readNumber(bytes, start + 1 + 8, 4);
}

/** Writes and reads the last item. To write it, the memtable must be empty, and no entry may be applied meanwhile. */
export class LastItem implements Manifest {
	readonly bytesMax: number;
	/** The stack whose manifest is written. */
	stack = PRESENT;
	private readonly records: Records;
	private readonly rowsMax: number;

	constructor(records: Records, limits: Limits) {
		this.records = records;
		this.rowsMax = limits.leases;
		this.bytesMax = 1 + totalsBytes(limits.leases) + manifestBytesMax(limits.treeSectors ?? 0) + TRAILER_BYTES;
	}

	write(leases: Leases, target: Uint8Array, offset: number): number {
		const { gap, totals, tree } = this.records;
		let at = beginLastItem(totals, target, offset);
		for (let slot = leases.after(0); slot !== NO_LEASE; slot = leases.after(leases.ids[slot]))
			at = totals.writeLease(slot, target, at);
		let rows = Math.ceil(gap.storedBytes / LEASE_BYTES);
		if (leases.count + rows > this.rowsMax) rows = 0;
		fill(target, at, rows * LEASE_BYTES, 0);
		if (rows > 0) gap.write(target, at);
		return endLastItem(tree.runs, this.stack, leases.count + rows, target, offset);
	}

	beginsAt(bytes: Uint8Array, offset: number): boolean {
		return bytes[offset] === MARK;
	}

	read(bytes: Uint8Array, start: number, end: number, leases: number, load: boolean): boolean {
		const { records } = this;
		if (findLastItem(bytes, start, end) !== start) return false;
		if (!load) return true;
		records.totals.read(bytes, start + 1, leases);
		records.takeTotals();
		records.gap.read(bytes, start + 1 + totalsBytes(leases), start + 1 + totalsBytes(bytes[end - TRAILER_BYTES]));
		return holdRuns(records.tree.runs, PRESENT, bytes, start, end);
	}
}
