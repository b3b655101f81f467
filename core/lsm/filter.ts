/**
 * A blocked Bloom filter (Putze, Sanders and Singler, "Cache-, Hash- and Space-Efficient Bloom Filters", 2007). The
 * filter is divided into lines of 32 bytes, like cache lines. All bits of a key lie in one line, so a lookup reads only
 * that line from flash. Each line ends with its own checksum, because a corrupt bit must not hide a key. A table's
 * filter also contains the lease ids of its records.
 *
 * Filters are part of the stored format. A change to the hash or to the choice of line or bits (`probe` of core/bytes)
 * would hide the keys of existing tables, and so needs a new TABLE_VERSION.
 */
import { hash } from "../bytes.ts";

export const LINE_BYTES = 32;
/** Bits of a line before its checksum. */
export const LINE_BITS = (LINE_BYTES - 4) * 8;
/** Bits that a key sets. */
export const PROBES = 6;

/** @returns the hash that selects a key's line and bits; it has 31 bits, so that XS keeps it as an integer */
export function keyHash(bytes: Uint8Array, offset: number, length: number): number {
	return hash(0, bytes, offset, length) >>> 1;
}

/**
 * As `keyHash`, for the id of a lease.
 * @param bytes any array; it is not read
 */
export function leaseHash(lease: number, bytes: Uint8Array): number {
	return hash(lease, bytes, 0, 0) >>> 1;
}

/** @returns the offset of a key's line in a filter that has `lines` lines */
export function lineOf(keyHash: number, lines: number): number {
	return ((keyHash >> 16) % lines) * LINE_BYTES;
}
