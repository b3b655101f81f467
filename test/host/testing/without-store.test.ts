/** Tests of programs whose `Cluster` refuses the calls of the store. */
import assert from "node:assert/strict";
import { Boards, tryFaults } from "../../../host/exports/testing.ts";

const MACHINE = new URL("./machine.program.js", import.meta.url);
const CLOSING = new URL("./closing.program.js", import.meta.url);

describe("a test of a program that does not use the store", () => {
	for (const [what, program] of [
		["has its own state machine", MACHINE],
		["has closed its Cluster", CLOSING],
	] as const)
		it(`tries faults and measures the flash if the program ${what}`, async () => {
			const report = await tryFaults({ program, seeds: 1, rule: () => true, strict: false, thorough: false });
			assert.equal(report.flashYears, 100);
		});

	it("refuses client boards beside a state machine, and says why", async () => {
		const clients = { program: new URL("./idle.program.js", import.meta.url) };
		await assert.rejects(Boards.start({ program: MACHINE, clients }), {
			name: "TypeError",
			message: /clients need the key-value store.*leave out the option clients/,
		});
	});
});
