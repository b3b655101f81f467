import assert from "node:assert/strict";
import { CallStrings } from "../../../core/replica/calls/call-strings.ts";
import { Random } from "../../../sim/random.ts";

const READS = 6;
const WATCHES = 6;
const LONGEST = 129;

/** @returns the two strings of a call as they were kept */
function stringsOf({ bytes, firstLengths, offsets, secondLengths }: CallStrings, call: number): string {
	const from = offsets[call];
	const to = from + firstLengths[call];
	const text = (start: number, end: number) => Buffer.from(bytes.subarray(start, end)).toString("latin1");
	return `${text(from, to)}/${text(to, to + secondLengths[call])}`;
}

describe("the strings of waiting calls", () => {
	it("stay as they are while others come and go, and use all the room that there is", () => {
		const random = new Random(1);
		const strings = new CallStrings(READS, WATCHES, LONGEST);
		const kept = new Map<number, string>();
		const bytesOf = (isWatch: boolean) =>
			[...kept].reduce((sum, [call, text]) => sum + (isWatch && call <= READS ? 0 : text.length - 1), 0);
		const counts = { kept: 0, refused: 0 };
		for (let step = 0; step < 20_000; step++) {
			const call = random.between(1, READS + WATCHES);
			if (kept.delete(call)) strings.forget(call);
			else {
				const most = random.chance(300) ? LONGEST : 30;
				const [first, second] = [random.below(most + 1), random.below(most + 1)];
				const source = Uint8Array.from({ length: first + second }, () => random.between(0x61, 0x7a));
				const length = first + second;
				const isWatch = call > READS;
				const hasRoom =
					bytesOf(false) + length <= strings.bytes.length &&
					(!isWatch || bytesOf(true) + length <= strings.bytes.length / 2);
				assert.equal(strings.keep(call, source, 0, first, first, second), hasRoom);
				counts[hasRoom ? "kept" : "refused"]++;
				const text = Buffer.from(source).toString();
				if (hasRoom) kept.set(call, `${text.slice(0, first)}/${text.slice(first)}`);
			}
			for (const [other, text] of kept) assert.equal(stringsOf(strings, other), text);
		}
		assert.ok(counts.kept > 5000 && counts.refused > 20, JSON.stringify(counts));
	});

	it("leave room for the longest read, however many watches wait", () => {
		const strings = new CallStrings(1, 12, LONGEST);
		const source = new Uint8Array(2 * LONGEST);
		for (let watch = 2; watch <= 13; watch++) strings.keep(watch, source, 0, LONGEST, LONGEST, LONGEST);
		assert.ok(strings.keep(1, source, 0, LONGEST, LONGEST, LONGEST));
	});
});
