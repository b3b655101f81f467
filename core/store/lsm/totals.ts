/**
 * Totals over all live keys, which a node needs without reading the keys from flash. Every change updates them, and
 * they are saved with the manifest.
 */
import { compare, copy, hash } from "../../bytes.ts";
import type { Limits } from "../../limits.ts";
import { CREATE_REVISION, keyHeadBytes, LEASE, MOD_REVISION, VERSION } from "../../lsm/cursor.ts";
import { readNumber, writeNumber } from "../../lsm/manifest.ts";
import { NO_LEASE } from "../leases.ts";

/** The most bytes of a hint: a prefix of the lowest key of a lease. */
const HINT_BYTES = 16;
/** Bytes of a lease's row: the number of its keys (u16), the length of the hint (u8), and the hint. */
export const LEASE_BYTES = 3 + HINT_BYTES;
/** Bytes of the four u32 totals: `count`, `used`, `recordBytes` and `sum`. */
const NUMBERS_BYTES = 16;

/** @returns bytes of the stored totals of a state with this number of leases */
export function totalsBytes(leases: number): number {
	return NUMBERS_BYTES + leases * LEASE_BYTES;
}

export class Totals {
	/** Number of live keys. */
	count = 0;
	/** Bytes of their keys and values. */
	used = 0;
	/** Bytes of their records. */
	recordBytes = 0;
	/** The sum of their hashes modulo 2^32, as `Arena.hash` computes it from an arena. */
	sum = 0;
	/** Number of live keys that have a lease. */
	leased = 0;
	/**
	 * One row for each lease slot: the number of keys of the lease, and a hint. The hint is a lower bound for those keys.
	 * So a search for the keys of a lease can start near the first key, and stop once it has found them all.
	 */
	readonly leases: Uint8Array;

	constructor(limits: Limits) {
		this.leases = new Uint8Array((limits.leases + 1) * LEASE_BYTES);
	}

	clear(): void {
		this.count = 0;
		this.used = 0;
		this.recordBytes = 0;
		this.sum = 0;
		this.leased = 0;
		this.leases.fill(0);
	}

	keysOf(lease: number): number {
		return readNumber(this.leases, lease * LEASE_BYTES, 2);
	}

	/** @returns offset in `leases` of a lease's hint; its length is in the byte before */
	hintOf(lease: number): number {
		return lease * LEASE_BYTES + 3;
	}

	/**
	 * Adds a record to the totals, or subtracts it.
	 * @param sign 1 or -1
	 * @param numbers the record's integers
	 * @param lease the slot of its lease, or NO_LEASE
	 * @param pair offset in `bytes` of its key and value, which are `length` bytes long
	 */
	add(
		sign: number,
		numbers: Float64Array,
		lease: number,
		bytes: Uint8Array,
		pair: number,
		keyLength: number,
		length: number,
		recordBytes: number,
	): void {
		const seed = numbers[MOD_REVISION] * 13 + numbers[CREATE_REVISION] * 7 + numbers[VERSION] + numbers[LEASE] * 3;
		this.sum = (this.sum + sign * hash(seed, bytes, pair, length)) >>> 0;
		this.count += sign;
		this.used += sign * length;
		this.recordBytes += sign * recordBytes;
		if (lease === NO_LEASE) return;
		this.leased += sign;
		const { leases } = this;
		const keys = this.keysOf(lease);
		const hint = this.hintOf(lease);
		const key = pair + keyHeadBytes(keyLength);
		writeNumber(leases, lease * LEASE_BYTES, 2, keys + sign);
		if (keys > 0 && compare(bytes, key, keyLength, leases, hint, leases[hint - 1]) >= 0) return;
		leases[hint - 1] = Math.min(keyLength, HINT_BYTES);
		copy(leases, hint, bytes, key, leases[hint - 1]);
	}

	/**
	 * Writes the four u32 totals. The caller adds the rows of the leases in the order of their ids.
	 * @returns the offset after the totals
	 */
	writeNumbers(target: Uint8Array, offset: number): number {
		writeNumber(target, offset, 4, this.count);
		writeNumber(target, offset + 4, 4, this.used);
		writeNumber(target, offset + 8, 4, this.recordBytes);
		return writeNumber(target, offset + 12, 4, this.sum);
	}

	/**
	 * Writes the row of the lease in a slot.
	 * @returns the offset after the row
	 */
	writeLease(lease: number, target: Uint8Array, offset: number): number {
		copy(target, offset, this.leases, lease * LEASE_BYTES, LEASE_BYTES);
		return offset + LEASE_BYTES;
	}

	/**
	 * Reads the totals of a snapshot that has `leases` leases. A store that loads it puts them in the slots from 1 on.
	 */
	read(bytes: Uint8Array, offset: number, leases: number): void {
		this.count = readNumber(bytes, offset, 4);
		this.used = readNumber(bytes, offset + 4, 4);
		this.recordBytes = readNumber(bytes, offset + 8, 4);
		this.sum = readNumber(bytes, offset + 12, 4);
		copy(this.leases, LEASE_BYTES, bytes, offset + NUMBERS_BYTES, leases * LEASE_BYTES);
		this.leased = 0;
		for (let lease = 1; lease <= leases; lease++) this.leased += this.keysOf(lease);
	}
}
