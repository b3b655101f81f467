import assert from "node:assert/strict";
import { mock } from "node:test";
import { Boards } from "../../../host/testing/boards.ts";

describe("a long test", () => {
	it("says under `node --test` how far it is, after each five seconds of processor time", async () => {
		const boards = await Boards.start({ program: "examples/pump/main.js", boards: 1 });
		// A computer that needs a second for ten simulated ones.
		mock.method(process, "cpuUsage", () => ({ user: 1e12 + 100 * boards.nowMs, system: 0 }));
		const { mock: written } = mock.method(process.stderr, "write", () => true);
		process.env["NODE_TEST_CONTEXT"] = "child";
		try {
			await boards.advance(10_000);
			written.resetCalls();
			await boards.advance(120_000);
			const text = written.calls.map((call) => call.arguments[0]).join("");
			assert.match(text, /^(the boards have run for \d+ simulated minutes so far\n){2}$/);
		} finally {
			delete process.env["NODE_TEST_CONTEXT"];
			mock.restoreAll();
		}
	});
});
