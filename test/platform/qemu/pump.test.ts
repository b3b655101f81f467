import assert from "node:assert/strict";
import { measurePump, PUMPS } from "../../../scripts/measure/esp32/pump";
import { describeXs } from "../../xs-tools";

describeXs("the pump on XS, with seven members, a key and a full store", () => {
	for (const program of PUMPS)
		it(`leaves 24 KiB of 165,888 bytes free, and allocates nothing while nothing changes: ${program}`, async () => {
			const [, , , quiet, pools] = (await measurePump("A", false, program)).map((line) => JSON.parse(line));
			assert.deepEqual([pools.bytes, quiet.allocatedBytes], [165_888, 0]);
			assert.ok(pools.freeBytes >= 24 * 1024 && pools.freeBytesOnC6 >= 64_000, JSON.stringify(pools));
		});
});
