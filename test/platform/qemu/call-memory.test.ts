import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { buildBoard } from "../../../host/build/emulated/build";
import { KEYED_MEMORY } from "../../../host/build/toolchain/memory";
import { ROOT } from "../../../host/paths";
import { runOnBoard, standIns } from "../../../scripts/measure/esp32/budget";
import { imageOf, namesOf, PUMPS } from "../../../scripts/measure/esp32/pump";
import { describeXs } from "../../xs-tools";

/** What the same program needs with release 0.3.0. A chip's pools are fixed, so a higher peak could end a program. */
const PEAKS = {
	idle: { slots: 4134, chunkBytes: 63_696 },
	put: { slots: 4338, chunkBytes: 64_240 },
	add: { slots: 4709, chunkBytes: 68_096 },
	update: { slots: 4671, chunkBytes: 67_628 },
	"three adds": { slots: 5065, chunkBytes: 71_096 },
	push: { slots: 4699, chunkBytes: 67_872 },
	take: { slots: 4845, chunkBytes: 69_068 },
	"three pushes and take": { slots: 5142, chunkBytes: 71_044 },
	// That release lacks these two. The counter has the bounds of `add`, and the worker must fit the default slots.
	pulseCounter: { slots: 4709, chunkBytes: 68_096 },
	work: { slots: 5000, chunkBytes: 71_044 },
};

describeXs("calls on XS", () => {
	it("need no more memory while they are under way than in release 0.3.0", async () => {
		const { creation, modules } = JSON.parse(readFileSync(join(ROOT, "manifest-application.json"), "utf8"));
		const { path } = await buildBoard({
			entry: join(import.meta.dirname, "call-memory.firmware.ts"),
			name: "call-memory",
			memory: { ...KEYED_MEMORY, slots: 6400, chunkBytes: 81_920, stackSlots: creation.stack, isLarge: true },
			// The releases have the pump that drives a plain pin.
			plugins: [standIns(), namesOf(modules.balsa[0], PUMPS[1])],
		});
		const output = await runOnBoard(path, imageOf("A"));
		const steps = (output.match(/^\{.*/gm) ?? []).map((line) => JSON.parse(line));
		for (const [stage, bounds] of Object.entries(PEAKS)) {
			const own = steps.filter((step) => step.stage === stage);
			assert.ok(own.length > 0, output);
			for (const [pool, bound] of Object.entries(bounds)) {
				const peak = Math.max(...own.map((step) => step[pool]));
				assert.ok(peak <= bound, `${stage} needs ${peak} ${pool}, which is more than ${bound}`);
			}
		}
	});
});
