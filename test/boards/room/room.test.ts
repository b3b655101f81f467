/** A program may set its own pools, so it keeps fitting only if Balsa takes no more of either pool than it did. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { measureMemory } from "../../../host/build/chip/memory.ts";

/**
 * The free bytes that `measureMemory` of 52182f03 gives for this folder's program, in a cluster of that release's highest
 * level. Measure again if the program changes.
 */
const RELEASED = [
	{ problems: 0, untilMs: 30_000, slots: 33_584, chunks: 35_032 },
	{ problems: 5, untilMs: 45_000, slots: 31_104, chunks: 33_792 },
	{ problems: 80, untilMs: 60_000, slots: 19_376, chunks: 23_056 },
];
/** Two runs of one image differ by about half of this, depending on which calls are under way. */
const SPREAD_BYTES = 256;
/** An object with four fields. */
const PROBLEM_BYTES_MIN = 5 * 16;

describe("a program with the page and the alerts has as much free in each pool as with 0.8.0", () => {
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
			assert.ok(free.slots >= slots - SPREAD_BYTES && free.chunks >= chunks - SPREAD_BYTES, JSON.stringify(free));
			const taken = freeUntil(RELEASED[0].untilMs).slots - free.slots;
			assert.ok(taken >= 2 * problems * PROBLEM_BYTES_MIN, "the list and the ledger lack the made-up problems");
		});
});
