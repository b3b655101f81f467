import assert from "node:assert/strict";
import { measureWaits } from "../../sim/bench/waits.ts";

describe("a full node that takes snapshots under load", () => {
	it("lets no command wait for longer than two sector erases", () => {
		const { erases, snapshots } = measureWaits();
		assert.equal(snapshots, 4);
		// An erase for the log or the snapshot always delays some command.
		assert.ok(erases > 1 && erases <= 2, `${erases} erases`);
	});
});
