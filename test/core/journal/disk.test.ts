/** A journal on a disk, whose blocks are written as a whole or not at all (docs/internals/design.md#records). */
import assert from "node:assert/strict";
import { PowerCut } from "../../../sim/flash/memory-flash.ts";
import { append, entry, formatted, opened } from "./model.ts";

const BLOCK = 256;
const ENTRIES = 24;

/** @param kept bit n is set if block n of the program that is cut reaches the disk */
function diskWith(cut: number, kept: number) {
	const flash = Object.assign(formatted(), { atomicBytes: BLOCK });
	const journal = opened(flash);
	journal.writeHardState(1, 0, 0);
	const { programs } = flash;
	flash.cutAt = flash.operations + cut;
	flash.tear = (before, after, target) => {
		const blockOf = (at: number) => Math.floor(((target.byteOffset % BLOCK) + at) / BLOCK);
		target.set(after.map((byte, at) => ((kept >> blockOf(at)) & 1 ? byte : before[at])));
	};
	let acknowledged = 0;
	try {
		for (; acknowledged < ENTRIES; acknowledged++)
			append(journal, acknowledged + 1, [entry(1, acknowledged + 1, 0, 24 + acknowledged)]);
	} catch (error) {
		assert.ok(error instanceof PowerCut);
	}
	return { acknowledged, flash, programs: flash.programs - programs };
}

describe("a journal on a disk", () => {
	it("needs one write for most short records", () => {
		assert.ok(diskWith(Infinity, 0).programs < 1.6 * ENTRIES);
	});

	it("takes no torn record for a rotten one, whichever blocks a power cut leaves", () => {
		for (let cut = 0; cut < 2 * ENTRIES; cut++)
			for (let kept = 0; kept < 4; kept++) {
				const { acknowledged, flash } = diskWith(cut, kept);
				const journal = opened(flash.copy());
				assert.ok(journal.lastIndex >= acknowledged);
				for (let index = 1; index <= journal.lastIndex; index++)
					assert.ok(journal.read(index, new Uint8Array(1024), 0, 1024) > 0, `entry ${index} after cut ${cut}/${kept}`);
			}
	});
});
