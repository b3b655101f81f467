/**
 * The register of a CRC-32C, for the TypeScript twin in core/bytes.ts. Boards have `platform/native/crc32c.h` instead.
 */

/**
 * Builds the tables with which the CRC takes eight bytes at once. Entry 256 k + n is the CRC register after the byte n
 * and k zero bytes, starting from zero. It is a typed array, because a frozen plain array of 256 entries takes
 * 4.2 ns a byte on V8 and this one 0.6.
 */
function crcTables(): Int32Array {
	const tables = new Int32Array(8 * 256);
	for (let byte = 0; byte < 256; byte++) {
		let crc = byte;
		for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (0x82f63b78 & -(crc & 1));
		tables[byte] = crc;
	}
	for (let i = 256; i < tables.length; i++) tables[i] = tables[tables[i - 256] & 0xff] ^ (tables[i - 256] >>> 8);
	return tables;
}

const CRC = crcTables();

/** @returns the CRC register after `bytes[offset, +length)` */
export function crcUpdate(register: number, bytes: Uint8Array, offset: number, length: number): number {
	const end = offset + length;
	let crc = register;
	let i = offset;
	for (; i + 8 <= end; i += 8) {
		const four = crc ^ (bytes[i] | (bytes[i + 1] << 8) | (bytes[i + 2] << 16) | (bytes[i + 3] << 24));
		crc =
			CRC[0x700 + (four & 0xff)] ^
			CRC[0x600 + ((four >>> 8) & 0xff)] ^
			CRC[0x500 + ((four >>> 16) & 0xff)] ^
			CRC[0x400 + (four >>> 24)] ^
			CRC[0x300 + bytes[i + 4]] ^
			CRC[0x200 + bytes[i + 5]] ^
			CRC[0x100 + bytes[i + 6]] ^
			CRC[bytes[i + 7]];
	}
	if (i + 4 <= end) {
		const four = crc ^ (bytes[i] | (bytes[i + 1] << 8) | (bytes[i + 2] << 16) | (bytes[i + 3] << 24));
		crc =
			CRC[0x300 + (four & 0xff)] ^
			CRC[0x200 + ((four >>> 8) & 0xff)] ^
			CRC[0x100 + ((four >>> 16) & 0xff)] ^
			CRC[four >>> 24];
		i += 4;
	}
	for (; i < end; i++) crc = CRC[(crc ^ bytes[i]) & 0xff] ^ (crc >>> 8);
	return crc;
}
