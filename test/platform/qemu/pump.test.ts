import assert from "node:assert/strict";
import { RISCV } from "../../../host/build/toolchain/processors.ts";
import { measureList, measureProblems, measurePump, PUMPS } from "../../../scripts/measure/esp32/pump.ts";
import { describeRiscv, describeXs } from "../../xs-tools.ts";

describeXs("the pump on XS, with seven members, a key and a full store", () => {
	for (const program of PUMPS)
		it(`leaves 24 KiB of 165,888 bytes free, and allocates nothing while nothing changes: ${program}`, async () => {
			const [, , , quiet, pools] = (await measurePump("A", false, program)).map((line) => JSON.parse(line));
			assert.deepEqual([pools.bytes, quiet.allocatedBytes], [165_888, 0]);
			assert.ok(pools.freeBytes >= 24 * 1024 && pools.freeBytesOnC6 >= 64_000, JSON.stringify(pools));
		});
});

describeXs("the alerts beside the pump", () => {
	it("allocate nothing while all is well, and take at most ten million instructions a turn with 80 problems", async () => {
		const [quiet, ...crowded] = await measureProblems();
		assert.deepEqual(quiet, { allocatedBytes: 0 });
		for (const { instructions } of crowded) assert.ok(instructions <= 10_000_000, JSON.stringify(crowded));
	});
});

describeRiscv("a list beside the pump on RV32IMC", () => {
	it("takes at most 52,000 instructions for each key on flash", async () => {
		const [{ instructions_per_key }] = await measureList("F", RISCV);
		assert.ok(instructions_per_key <= 52_000, `${instructions_per_key}`);
	});
});
