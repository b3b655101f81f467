/** A program may set its own pools, so it keeps fitting only if Balsa takes no more of either pool than it did. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { measureMemory } from "../../../host/build/chip/memory";

/** The free bytes that `measureMemory` of 04afc065 gives for this folder's program. Measure again if that changes. */
const RELEASED = [
	{ problems: 0, untilMs: 30_000, slots: 34_096, chunks: 33_648 },
	{ problems: 5, untilMs: 45_000, slots: 32_784, chunks: 32_852 },
	{ problems: 80, untilMs: 60_000, slots: 11_968, chunks: 21_160 },
];
/** An object with four fields. */
const PROBLEM_BYTES_MIN = 5 * 16;

describe("a program with the page and the alerts has as much free in each pool as with 0.5.0", () => {
	let output = "";
	before(async () => {
		({ output } = await measureMemory(join(import.meta.dirname, "manifest.json"), { minutes: 1 }));
	});

	function freeUntil(timeMs: number) {
		const [, slots, chunks] = new RegExp(`^chip: period ${timeMs} (\\d+) (\\d+)`, "m").exec(output) ?? [];
		return { slots: Number(slots), chunks: Number(chunks) };
	}

	for (const { chunks, problems, slots, untilMs } of RELEASED)
		it(`while ${problems} problems stand`, () => {
			const free = freeUntil(untilMs);
			assert.ok(free.slots >= slots && free.chunks >= chunks, JSON.stringify(free));
			const taken = freeUntil(RELEASED[0].untilMs).slots - free.slots;
			assert.ok(taken >= 2 * problems * PROBLEM_BYTES_MIN, "the list and the ledger lack the made-up problems");
		});
});
