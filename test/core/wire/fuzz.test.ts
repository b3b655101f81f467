import assert from "node:assert/strict";
import { isPeerMessage } from "../../../core/wire/client-messages.ts";
import { DROP_REPLAY } from "../../../core/wire/drops.ts";
import { LAYOUTS } from "../../../core/wire/schema.ts";
import { cases } from "../../cases.ts";
import { DIGEST_OF_CLIENT, DIGEST_OF_NODE, receiveFrames, SHORT_RUN } from "./frames.ts";
import { isRequest } from "./samples.ts";

const FRAMES = cases(1_000_000);

describe("a million frames, random and mutated", () => {
	for (const toNode of [true, false])
		it(`change nothing, cause no error, and are counted by reason at a ${toNode ? "node" : "client"}`, () => {
			const { accepted, dropped, counted } = receiveFrames(FRAMES, toNode);
			assert.deepEqual(counted, dropped);
			const sum = (numbers: Iterable<number>): number => [...numbers].reduce((a, b) => a + b, 0);
			assert.equal(sum(accepted.values()) + sum(dropped), FRAMES);
			// Only sealed frames have numbers.
			for (let reason = 1; reason < -DROP_REPLAY; reason++)
				assert.ok(dropped[reason] > 0, `no frame was dropped for reason ${-reason}`);
			const expected = Object.keys(LAYOUTS)
				.map(Number)
				.filter((kind) => (isPeerMessage(kind) || isRequest(kind)) === toNode);
			assert.deepEqual(
				[...accepted.keys()].sort((a, b) => a - b),
				expected,
			);
			assert.ok(sum(accepted.values()) < FRAMES / 2, "too few of the frames were invalid");
		});

	it("give the same results as inside XS", () => {
		assert.equal(receiveFrames(SHORT_RUN, true).digest, DIGEST_OF_NODE);
		assert.equal(receiveFrames(SHORT_RUN, false).digest, DIGEST_OF_CLIENT);
	});
});
