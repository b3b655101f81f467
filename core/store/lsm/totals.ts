/** What a node must know of all its keys without reading them. It is kept up with each change, and saved with a manifest. */
import { compare, copy, hash } from "../../bytes";
import type { Limits } from "../../limits";
import { CREATE_REVISION, keyHeadBytes, LEASE, MOD_REVISION, VERSION } from "../../lsm/cursor";
import { readNumber, writeNumber } from "../../lsm/manifest";
import { NO_LEASE } from "../leases";

/** Bytes that are kept of the lowest key of a lease. */
const HINT_BYTES = 16;
/** Bytes of a lease: the number of its keys (u16), the length of the hint (u8), and the hint. */
export const LEASE_BYTES = 3 + HINT_BYTES;
/** Bytes of the numbers of all keys: four times u32. */
const NUMBERS_BYTES = 16;

/** @returns bytes of the totals of a state with so many leases */
export function totalsBytes(leases: number): number {
	return NUMBERS_BYTES + leases * LEASE_BYTES;
}

export class Totals {
	/** Live keys, the bytes of their keys and values, and the bytes of their records. */
	count = 0;
	used = 0;
	recordBytes = 0;
	/** The sum of their hashes modulo 2^32, as `Arena.hash` computes it from an arena. */
	sum = 0;
	/** Live keys that have a lease. */
	leased = 0;
	/**
	 * By the place of a lease: how many keys it has, and a hint, which is a prefix that none of them is below. So a search
	 * for the keys of a lease begins near the first, and ends with the last.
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
	 * Counts a record, or takes it out of the count.
	 * @param sign 1 or -1
	 * @param numbers the record's integers
	 * @param lease the place of its lease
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

	/** Writes the numbers of all keys. The leases follow in the order of their ids. @returns the offset after them */
	writeNumbers(target: Uint8Array, offset: number): number {
		writeNumber(target, offset, 4, this.count);
		writeNumber(target, offset + 4, 4, this.used);
		writeNumber(target, offset + 8, 4, this.recordBytes);
		return writeNumber(target, offset + 12, 4, this.sum);
	}

	/** @returns the offset after the lease */
	writeLease(lease: number, target: Uint8Array, offset: number): number {
		copy(target, offset, this.leases, lease * LEASE_BYTES, LEASE_BYTES);
		return offset + LEASE_BYTES;
	}

	/** Reads the totals of a snapshot with so many leases. A store that loads it gives them the places from 1 on. */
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
