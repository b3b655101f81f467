/** Copies of a few bytes, for the TypeScript twin in core/bytes.ts. Most copies are that short. */

/** On V8 a new view pays for itself only on longer ranges. */
export const SHORT_BYTES_MAX = 32;

/**
 * Copies 1 to SHORT_BYTES_MAX bytes. It reads all of them before it writes one, so the ranges may overlap. A loop must
 * know which range begins first, and V8 takes longer to tell where a view begins than to copy.
 */
export function copyShort(target: Uint8Array, to: number, source: Uint8Array, from: number, count: number): void {
	const first = source[from];
	if (count < 4) {
		const middle = source[from + (count >> 1)];
		const last = source[from + count - 1];
		target[to] = first;
		target[to + (count >> 1)] = middle;
		target[to + count - 1] = last;
		return;
	}
	const second = source[from + 1];
	const third = source[from + 2];
	const fourth = source[from + 3];
	if (count > 4) copyShort(target, to + 4, source, from + 4, count - 4);
	target[to] = first;
	target[to + 1] = second;
	target[to + 2] = third;
	target[to + 3] = fourth;
}
