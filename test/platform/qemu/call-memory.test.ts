import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { buildBoard } from "../../../host/build/emulated/build.ts";
import { KEYED_MEMORY } from "../../../host/build/toolchain/memory.ts";
import { ROOT } from "../../../host/paths.ts";
import { runOnBoard, standIns } from "../../../scripts/measure/esp32/budget.ts";
import { imageOf, namesOf, PUMPS } from "../../../scripts/measure/esp32/pump.ts";
import { describeXs } from "../../xs-tools.ts";

/** A chip's pools are fixed, so a higher peak could end a program. Each bound is below the need of release 0.3.0. */
const PEAKS = {
	idle: { slots: 4100, chunkBytes: 63_696 },
	put: { slots: 4150, chunkBytes: 64_240 },
	add: { slots: 4480, chunkBytes: 67_000 },
	update: { slots: 4450, chunkBytes: 67_000 },
	"three adds": { slots: 4500, chunkBytes: 67_500 },
	push: { slots: 4520, chunkBytes: 67_500 },
	take: { slots: 4630, chunkBytes: 69_068 },
	"three pushes and take": { slots: 4780, chunkBytes: 71_044 },
	pulseCounter: { slots: 4520, chunkBytes: 67_000 },
	work: { slots: 4790, chunkBytes: 71_044 },
};
/** The slots of a call that waits, with its promise. */
const WAITING = {
	add: 22,
	update: 24,
	push: 23,
	retry: 21,
	put: 22,
	ephemeral: 25,
	read: 22,
	delete: 21,
	transaction: 35,
};
/** What the program's own `then` or `catch` takes. */
const HANDLER_SLOTS = 20;
/** Timeouts and retries first coincide in the second minute. Each takes seconds, because the engine collects all the time. */
const OUTAGE_MINUTES = Number(process.env["BALSA_OUTAGE_MINUTES"] ?? 2);
/** As the firmware numbers them. */
const SCRIPTS = ["measure", "pileUp", "flood"] as const;

const { creation, modules } = JSON.parse(
	readFileSync(join(ROOT, "firmware/manifests/manifest-application.json"), "utf8"),
);

describeXs("calls on XS", () => {
	let elf: string;

	before(async () => {
		const pools = { slots: creation.heap.initial, chunkBytes: creation.chunk.initial };
		const { path } = await buildBoard({
			entry: join(import.meta.dirname, "call-memory.firmware.ts"),
			name: "call-memory",
			memory: { ...KEYED_MEMORY, ...pools, stackSlots: creation.stack, isLarge: true },
			// The releases have the pump that drives a plain pin.
			plugins: [standIns(), namesOf(join("firmware/manifests", modules.balsa[0]), PUMPS[1])],
		});
		elf = path;
	});

	/** @returns a function that gives the reports of a stage */
	async function play(script: (typeof SCRIPTS)[number]): Promise<(stage: string) => Record<string, number>[]> {
		const image = imageOf("A");
		image.set([OUTAGE_MINUTES, SCRIPTS.indexOf(script)], image.length - 2);
		const output = await runOnBoard(elf, image);
		assert.doesNotMatch(output, /^engine:/m);
		const steps = (output.match(/^\{.*/gm) ?? []).map((line) => JSON.parse(line));
		return (stage) => {
			const own = steps.filter((step) => step.stage === stage);
			assert.ok(own.length > 0, output);
			return own;
		};
	}

	it("need no more memory while they are under way than in release 0.3.0", async () => {
		const stepsOf = await play("measure");
		for (const [stage, bounds] of Object.entries(PEAKS)) {
			for (const [pool, bound] of Object.entries(bounds)) {
				const peak = Math.max(...stepsOf(stage).map((step) => step[pool]));
				assert.ok(peak <= bound, `${stage} needs ${peak} ${pool}, which is more than ${bound}`);
			}
		}
	});

	it("are so small while they wait that eight fit beside the pump in a C3's default pools", async () => {
		const stepsOf = await play("pileUp");
		for (const [kind, bound] of Object.entries(WAITING)) {
			const slots = stepsOf(kind).map((step) => step.slots);
			const each = (slots[7] - slots[1]) / 6 - HANDLER_SLOTS;
			assert.ok(each <= bound, `a waiting ${kind} takes ${each} slots, which is more than ${bound}`);
			// The rest is for the work within a turn.
			assert.ok(slots[7] <= creation.heap.initial - 200, `eight calls of ${kind} need ${slots[7]} slots`);
		}
	});

	it("that nobody awaits get errors in an outage, keep their memory bounded, and work again", async () => {
		const stepsOf = await play("flood");
		const [{ added, counter, errors }] = stepsOf("end");
		assert.ok(errors > 1700 * OUTAGE_MINUTES, `${errors} errors`);
		assert.ok(added > 10, `${added} calls of add have succeeded`);
		assert.equal(counter, added);
		for (const { slots } of stepsOf("flood")) assert.ok(slots <= creation.heap.initial - 200, `${slots} slots`);
	});
});
