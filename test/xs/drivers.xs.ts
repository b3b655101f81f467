/** The natives of the board's drivers read their arguments safely. */
import { datagramSend, flashErase, flashProgram, flashRead } from "../../platform/qemu/board";
import { describe, equal, it, throws } from "./harness.ts";

/** A "number" whose conversion runs script, which may move the buffers that a native has found before. */
function trap(): { number: number; conversions: number } {
	const state = { conversions: 0, number: 0 };
	state.number = {
		valueOf: () => {
			state.conversions += 1;
			return 0;
		},
	} as unknown as number;
	return state;
}

describe("a driver", () => {
	const bytes = Uint8Array.of(1, 2, 3, 4);

	it("converts no argument, since that may move a buffer", () => {
		const state = trap();
		for (const call of [
			() => flashRead(state.number, bytes, 0, 4),
			() => flashRead(0, bytes, state.number, 4),
			() => flashRead(0, bytes, 0, state.number),
			() => flashProgram(state.number, bytes, 0, 4),
			() => flashProgram(0, bytes, 0, state.number),
			() => flashErase(state.number),
			() => datagramSend(1, 1, bytes, state.number),
		])
			throws(call, /TypeError: not a number/);
		equal(state.conversions, 0);
	});

	it("writes and reads the part that it was given", () => {
		flashErase(0);
		flashProgram(1, bytes, 1, 2);
		const read = new Uint8Array(6);
		flashRead(0, read, 1, 4);
		equal(read.join(), "0,255,2,3,255,0");
	});
});
