/** Copies of a few bytes, for the TypeScript twin in core/bytes.ts. Most copies are that short. */

/** On V8 a new view pays for itself only on longer ranges. */
export const SHORT_BYTES_MAX = 64;

/**
 * Copies 1 to SHORT_BYTES_MAX bytes. It reads all of them before it writes one, so the ranges may overlap. A loop must
 * know which range begins first, and V8 takes longer to find out where a view begins than to copy.
 */
export function copyShort(target: Uint8Array, to: number, source: Uint8Array, from: number, count: number): void {
	if (count < 8) {
		copyFew(target, to, source, from, count);
		return;
	}
	const b0 = source[from];
	const b1 = source[from + 1];
	const b2 = source[from + 2];
	const b3 = source[from + 3];
	const b4 = source[from + 4];
	const b5 = source[from + 5];
	const b6 = source[from + 6];
	const b7 = source[from + 7];
	if (count > 8) copyShort(target, to + 8, source, from + 8, count - 8);
	target[to] = b0;
	target[to + 1] = b1;
	target[to + 2] = b2;
	target[to + 3] = b3;
	target[to + 4] = b4;
	target[to + 5] = b5;
	target[to + 6] = b6;
	target[to + 7] = b7;
}

/** Copies 1 to 7 bytes. */
function copyFew(target: Uint8Array, to: number, source: Uint8Array, from: number, count: number): void {
	const first = source[from];
	const middle = source[from + (count >> 1)];
	const last = source[from + count - 1];
	if (count > 3) {
		const second = source[from + 1];
		const third = source[from + 2];
		const lastButTwo = source[from + count - 3];
		const lastButOne = source[from + count - 2];
		target[to + 1] = second;
		target[to + 2] = third;
		target[to + count - 3] = lastButTwo;
		target[to + count - 2] = lastButOne;
	}
	target[to] = first;
	target[to + (count >> 1)] = middle;
	target[to + count - 1] = last;
}
