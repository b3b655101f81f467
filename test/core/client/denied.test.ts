/** A refusal promises that nothing was applied, but members of earlier releases refuse a retry without asking its session. */
import assert from "node:assert/strict";
import { ask, type Driver } from "../../../core/client/recipes/driver.ts";
import * as reasons from "../../../core/reasons.ts";
import { OPERATION_WRITE } from "../../../core/wire/client-messages.ts";
import { SILENT } from "./fake-cluster.ts";
import { replies, warm } from "./world.ts";

const { BUSY, FORBIDDEN, NOT_LEADER, OUTCOME_UNKNOWN } = reasons;

function endAfter(...answers: Parameters<typeof replies>[1][]): number {
	const world = warm();
	world.cluster.override = replies(OPERATION_WRITE, ...answers);
	const put = world.put("key", "value");
	world.run(3000);
	return world.answerOf(put).reason;
}

describe("client: a refused write", () => {
	for (const reason of [FORBIDDEN, reasons.LEVEL_NOT_SPOKEN, reasons.INDEX_LIMIT]) {
		it(`does not end with ${reasons.reasonName(reason)} if an attempt may have been accepted`, () => {
			assert.equal(endAfter(SILENT, { reason }), OUTCOME_UNKNOWN);
			assert.equal(endAfter({ reason: OUTCOME_UNKNOWN }, { reason: BUSY }, { reason }), OUTCOME_UNKNOWN);
		});

		it(`ends with ${reasons.reasonName(reason)} if each attempt was refused`, () => {
			assert.equal(endAfter({ reason }), reason);
			assert.equal(endAfter({ reason: NOT_LEADER }, { reason: BUSY }, { reason }), reason);
		});
	}

	it("ends with a refusal that each copy must have met", () => {
		assert.equal(endAfter(SILENT, { reason: reasons.KEY_TOO_LARGE }), reasons.KEY_TOO_LARGE);
	});

	it("keeps its unknown outcome if a recipe makes it again, and lacks the right by then", async () => {
		const answers = [{ reason: OUTCOME_UNKNOWN }, { reason: FORBIDDEN }];
		const driver = { call: async () => answers.shift() } as unknown as Driver;
		await assert.rejects(
			ask(driver, () => reasons.DONE),
			{ reason: OUTCOME_UNKNOWN },
		);
	});
});
