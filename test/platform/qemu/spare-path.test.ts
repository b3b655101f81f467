import assert from "node:assert/strict";
import { measureSparePath } from "../../../scripts/measure/esp32/spare.ts";
import { describeXs } from "../../xs-tools.ts";

/** Of 8 KiB, the queues of radio.c take 4,096 bytes, and ESP-NOW itself about 1,500. */
const XS_BYTES_MAX = 8192 - 4096 - 1536;

describeXs("the spare path on XS", () => {
	it("keeps to its memory, and allocates nothing while it carries a cluster", async () => {
		const [cost, ...outages] = (await measureSparePath()).map((line) => JSON.parse(line));
		assert.ok(cost.bytes > 0 && cost.bytes <= XS_BYTES_MAX, `${cost.bytes} bytes`);
		for (const { allocatedBytes, frames, leader, stage } of outages)
			assert.deepEqual([allocatedBytes, frames > 300, leader > 0], [0, true, true], stage);
		assert.ok(outages[1].scans > 0);
	});
});
