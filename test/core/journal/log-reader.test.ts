import assert from "node:assert/strict";
import { append, entry, formatted, joined, opened, readLog, same, stream, writeSnapshot } from "./model.ts";

describe("reading the log on flash", () => {
	// Seed 162 of the simulator: the reader's sector was freed and used again. The reader then took the start of the
	// following sector from the new content.
	it("does not continue in a sector that was freed and reused since the last read", () => {
		const journal = opened(formatted());
		append(journal, 1, [entry(1, 1, 0, 40)]);
		assert(same(readLog(journal, 1), entry(1, 1, 0, 40)));
		const { ring } = journal.log;
		const round = ring.headSequence + 1 + ring.sectors;
		let index = 1;
		while (ring.headSequence < round) {
			journal.prepare();
			index++;
			append(journal, index, [entry(1, index, 0, 40)]);
			// The last index: its term is known, so the reader stays where it was.
			const isDue = journal.log.ring.isCrowded && ring.headSequence < round;
			if (isDue) for (let i = 0; i < 2; i++) writeSnapshot(journal, index, 1, stream(index, 10));
		}
		const last = entry(1, index - 1, 0, 40);
		assert.equal(journal.termAt(index - 1), 1);
		assert(same(readLog(journal, index - 1), joined([last, entry(1, index, 0, 40)])));
	});
});
