import assert from "node:assert/strict";
import { shrinkage } from "../../../host/build/chip/memory.ts";

/** @returns the verdict on a run of 45 minutes */
const judged = (usedAt: (minute: number) => number): number =>
	shrinkage(
		Array.from({ length: 45 }, (_, minute) => 20_000 - usedAt(minute)),
		60_000,
	);

describe("the trend of a program's free memory", () => {
	it("shows a small leak, also beside a large batch that comes and goes", () => {
		assert.equal(
			judged((minute) => 16 * minute),
			960,
		);
		assert.equal(
			judged((minute) => 16 * minute + 1000 * (minute % 5)),
			960,
		);
	});

	it("shows a leak that is smaller than what the firmware frees after five minutes", () => {
		const periods = Array.from({ length: 40 }, (_, at) => 20_000 - 4 * at + (at >= 20 ? 192 : 0));
		assert.equal(shrinkage(periods), 960);
	});

	it("is steady for a single step that a few bytes follow, as in the first minute of the well", () =>
		assert.equal(shrinkage([178_164, 44_160, 43_688, 43_676]), 0));

	it("is steady for a buffer that has filled, for a single step, and for a batch", () => {
		assert.equal(
			judged((minute) => 100 * Math.min(minute, 20)),
			0,
		);
		assert.equal(
			judged((minute) => (minute > 25 ? 500 : 0)),
			0,
		);
		assert.equal(
			judged((minute) => 1000 * (minute % 7)),
			0,
		);
	});
});
