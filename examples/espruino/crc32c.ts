/** In place of core/twin/crc32c.ts, whose tables take 8 KB. This one takes four bits at once. */
const TABLE = new Int32Array(16);
for (let bits = 0; bits < 16; bits++) {
	let crc = bits;
	for (let bit = 0; bit < 4; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
	TABLE[bits] = crc;
}

export function crcUpdate(register: number, bytes: Uint8Array, offset: number, length: number): number {
	// Espruino searches for a name at each use, and finds a local one soonest.
	const table = TABLE;
	let crc = register;
	for (let at = offset; at < offset + length; at++) {
		crc ^= bytes[at];
		crc = table[crc & 15] ^ (crc >>> 4);
		crc = table[crc & 15] ^ (crc >>> 4);
	}
	return crc;
}
