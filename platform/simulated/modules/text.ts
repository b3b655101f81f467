/** `ArrayBuffer.fromString` and `String.fromArrayBuffer`, which the SDK's engine adds to the standard classes. Both use UTF-8. */

export function fromString(text: string): ArrayBuffer {
	const units = encodeURIComponent(text).match(/%..|./g) ?? [];
	return Uint8Array.from(units, (unit) => (unit.length === 1 ? unit.charCodeAt(0) : Number(`0x${unit.slice(1)}`)))
		.buffer;
}

export function fromArrayBuffer(buffer: ArrayBuffer, offset?: number, length?: number): string {
	return decodeURIComponent(
		Array.from(new Uint8Array(buffer, offset, length), (byte) => `%${byte.toString(16).padStart(2, "0")}`).join(""),
	);
}
