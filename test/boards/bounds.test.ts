/** The bounds of a boot and of a turn, in instructions of an ESP32's images. `npm run bench -- --bounds` has all cases. */
import assert from "node:assert/strict";
import { CORTEX_M, RISCV } from "../../host/build/toolchain/processors.ts";
import { buildBounds, type Counter, countBounds } from "../../scripts/measure/bounds.ts";
import { WORST_CASES, type WorstCase } from "../../sim/bench/aging.ts";

const MILLION = 1_000_000;
const CASES = {
	mcconfig: [
		"M, single writes",
		"M, deletions and new keys, saturated",
		"M, a session for each write",
		"M, transactions of 16 puts",
		"F, 10,000 tombstones",
	],
	default: ["F, 10,000 tombstones", "F, 16 leases that expire"],
};

const nameOf = ({ isFollower, isSaturated, load, profile }: WorstCase) =>
	[profile, load, isSaturated && "saturated", isFollower && "at a follower"].filter(Boolean).join(", ");

for (const [image, processor] of [
	["mcconfig", CORTEX_M],
	["default", RISCV],
] as const)
	describe(`a ${processor.name} with the ${image} image and aged flash`, () => {
		let counter: Counter;

		before(async () => {
			counter = await buildBounds(image, processor);
		});

		for (const name of CASES[image])
			it(`keeps the bounds of its boot and its turns: profile ${name}`, async () => {
				const worst = WORST_CASES.find((one) => nameOf(one) === name);
				assert.ok(worst);
				const counted = await countBounds(counter, worst);
				const text = JSON.stringify(counted);
				assert.ok(counted.entries > 0 && counted.to_member <= 100 * MILLION, text);
				assert.ok(counted.to_applied <= 250 * MILLION, text);
				assert.ok(counted.longest_slice <= 25 * MILLION, text);
				assert.ok(Math.max(...Object.values(counted.longest_turn)) <= 10 * MILLION, text);
			});
	});
