/** In place of core/twin/short-copy.ts, whose recursion needs more stack than a small board may have. */
export const SHORT_BYTES_MAX = 64;

export function copyShort(target: Uint8Array, to: number, source: Uint8Array, from: number, count: number): void {
	if (target.byteOffset + to < source.byteOffset + from)
		for (let i = 0; i < count; i++) target[to + i] = source[from + i];
	else for (let i = count - 1; i >= 0; i--) target[to + i] = source[from + i];
}
