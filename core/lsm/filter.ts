/**
 * A blocked Bloom filter (Putze, Sanders and Singler, "Cache-, Hash- and Space-Efficient Bloom Filters", 2007). All bits of
 * a key lie in one line, so a lookup reads 32 bytes of flash. A line ends with its own checksum: a rotten bit must not
 * hide a key. A table's filter also has the leases of its records.
 *
 * Filters stay on flash. Any other hash, line or bit (`probe` of core/bytes) hides the keys of old tables, and needs a new
 * TABLE_VERSION.
 */
import { hash } from "../bytes";

export const LINE_BYTES = 32;
/** Bits of a line before its checksum. */
export const LINE_BITS = (LINE_BYTES - 4) * 8;
/** Bits that a key sets. */
export const PROBES = 6;

/** @returns the number from which a key's line and bits follow: 31 bits, so that XS keeps it as an integer */
export function keyHash(bytes: Uint8Array, offset: number, length: number): number {
	return hash(0, bytes, offset, length) >>> 1;
}

/** @returns the same for the id of a lease. @param bytes any: none of them is read */
export function leaseHash(lease: number, bytes: Uint8Array): number {
	return hash(lease, bytes, 0, 0) >>> 1;
}

/** @returns offset of a key's line in a filter of so many lines */
export function lineOf(keyHash: number, lines: number): number {
	return ((keyHash >> 16) % lines) * LINE_BYTES;
}
