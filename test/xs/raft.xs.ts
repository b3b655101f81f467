/** Consensus inside XS: the same messages as on V8, and no allocation in steady state. */

import { microseconds, print } from "../../platform/qemu/board";
import { Circle, DIGEST_OF_RUN } from "../core/raft/circle.ts";
import { allocatedBy } from "./allocation.ts";
import { describe, equal, it, ok } from "./harness.ts";

const circle = new Circle();
circle.run();

describe("five bare nodes", () => {
	it("allocate nothing per message, entry, read or tick", () => {
		const allocated = allocatedBy(() => circle.run());
		equal(allocated, 0);
	});

	it("exchange the same messages as on V8", () => {
		const fresh = new Circle();
		fresh.run();
		fresh.run();
		ok(fresh.isLevel());
		equal(fresh.digest, DIGEST_OF_RUN);
	});

	it("print how long an entry takes", () => {
		for (const depth of [1, 16]) {
			const start = microseconds();
			for (let i = 0; i < 256; i += depth) circle.cluster.commit(depth);
			print(`depth ${depth}: ${Math.round((microseconds() - start) / 0.256)} ns an entry over five nodes`);
		}
	});
});
