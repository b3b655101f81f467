/** The kind of a state machine (core/state-machine.ts) as a command and a snapshot store it: a u32 in little-endian order. */

export const KIND_BYTES = 4;

export function readKind(bytes: Uint8Array, at: number): number {
	return bytes[at] + bytes[at + 1] * 0x100 + bytes[at + 2] * 0x10000 + bytes[at + 3] * 0x1000000;
}

/** @returns the offset after the kind */
export function writeKind(bytes: Uint8Array, at: number, kind: number): number {
	for (let byte = 0; byte < KIND_BYTES; byte++) bytes[at + byte] = (kind >>> (8 * byte)) & 0xff;
	return at + KIND_BYTES;
}
