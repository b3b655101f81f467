/** The functions of core/bytes.ts for frames. Both twins run these cases. */
import { appendCrc32c, compare, isFrame, wrapFrame } from "../../core/bytes.ts";

function holds(isTrue: boolean, what: string): void {
	if (!isTrue) throw new Error(what);
}

function isRefused(call: () => unknown): boolean {
	try {
		call();
		return false;
	} catch (error) {
		return error instanceof RangeError;
	}
}

export function frames(): void {
	const heads = Uint8Array.of(1, 2, 3, 4, 5, 6);
	const frame = new Uint8Array(9).fill(7);
	const expected = Uint8Array.of(4, 5, 6, 7, 7, 0, 0, 0, 0);
	appendCrc32c(0xfffffff0, expected, 0, 5);
	wrapFrame(0xfffffff0, frame, 5, heads, 3, 3);
	holds(compare(frame, 0, 9, expected, 0, 9) === 0, "a frame has its head and its CRC");
	holds(isFrame(0xfffffff0, frame, 9, heads, 3, 3), "it is a frame");
	holds(!isFrame(0xfffffff0, frame, 9, heads, 0, 3), "but not with another head");
	holds(!isFrame(0xfffffff1, frame, 9, heads, 3, 3), "and not with another seed");
	for (const call of [wrapFrame, isFrame]) {
		holds(
			isRefused(() => call(0, frame, call === isFrame ? 10 : 6, heads, 0, 3)),
			"a frame past the end",
		);
		holds(
			isRefused(() => call(0, frame, -1, heads, 0, 3)),
			"a negative length",
		);
		holds(
			isRefused(() => call(0, frame, 5, heads, 4, 3)),
			"a head past the end",
		);
		holds(
			isRefused(() => call(0, heads, 1, frame, 0, 7)),
			"a head that is longer than the frame's array",
		);
	}
}
