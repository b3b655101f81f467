import assert from "node:assert/strict";
import { Circle, DIGEST_OF_RUN } from "./circle.ts";

describe("five bare nodes", () => {
	it("exchange the same messages on V8 as on XS (test/xs/raft.xs.ts)", () => {
		const circle = new Circle();
		circle.run();
		circle.run();
		assert.equal(circle.cluster.leader.answered, 2 * (100 + 20 * 16 + 20));
		assert.ok(circle.isLevel());
		assert.equal(circle.digest, DIGEST_OF_RUN);
	});
});
