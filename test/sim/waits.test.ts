import assert from "node:assert/strict";
import { measureWaits } from "../../sim/bench/waits.ts";

describe("a full node that takes snapshots under load", () => {
	it("lets no command wait for longer than two sector erases", () => {
		// Only the flash takes time here. `npm run bench -- --waits` adds that of a board's processor.
		const waits = JSON.parse(measureWaits("node", () => 0)) as { longest_wait_erases: number; snapshots: number };
		assert.equal(waits.snapshots, 4);
		// An erase for the log or the snapshot always delays some command.
		assert.ok(waits.longest_wait_erases > 1 && waits.longest_wait_erases <= 2, `${waits.longest_wait_erases} erases`);
	});
});
