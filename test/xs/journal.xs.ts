/** The journal inside XS: the same bytes on flash as on V8, and no allocation in steady state. */

import { DIGEST_OF_LIFE, JournalLife } from "../core/journal/life.ts";
import { allocatedBy } from "./allocation.ts";
import { describe, equal, it } from "./harness.ts";

/** The log holds twice as many. A boot writes to no sector that was opened before it. */
const ROUNDS = 16;

describe("journal", () => {
	it("writes and reads the same bytes as on V8", () => {
		equal(new JournalLife().run(), DIGEST_OF_LIFE);
	});

	it("allocates nothing for appends, hard states and reads", () => {
		const life = new JournalLife();
		const { journal } = life;
		const target = new Uint8Array(1024);
		const work = (): void => {
			for (let i = 0; i < ROUNDS; i++) {
				journal.prepare();
				life.append(0, 2, 1);
				journal.writeHardState(1, i, 1);
				journal.read(journal.lastIndex - 1, target, 0, 1024);
			}
		};
		work();
		equal(allocatedBy(work), 0);
	});
});
