/** What flapping faults cost the flash of the settings. Weeks pass here, so the faults run without a cluster. */
import assert from "node:assert/strict";
import { SavedFaults } from "../../../application/job/saved-faults.ts";
import type { Runtime } from "../../../application/runtime/runtime.ts";
import { NvsPages } from "../../../host/testing/esp32/nvs.ts";

const DAYS = 10;
const STEP_MS = 30_000;
const ERASES_MAX = 100_000;
const TEXT = "the motor is too hot, ".repeat(5);

/**
 * @param textAt the fault's text at each step
 * @returns the erases of the most worn page in ten years
 */
function wearOf(textAt: (step: number) => string | undefined): number {
	// The board's other settings, and the radio's calibration.
	const settings = new Map(Array.from({ length: 30 }, (_, at) => [`other${at}`, "x".repeat(80)]));
	const pages = new NvsPages();
	const write = (key: string, text: string) => {
		pages.write(settings, key, text);
		settings.set(key, text);
	};
	const host = { memos: { read: (key: string) => settings.get(key) ?? "", write }, print: assert.fail };
	const runtime = { host, nowMs: 0, closings: 0, activities: [], begin() {}, side: {} };
	const faults = SavedFaults.of(runtime as unknown as Runtime);
	const load = { name: Uint8Array.of(1), isExclusive: true };
	faults.set(load, "seal", "the seal leaks");
	for (let step = 0; runtime.nowMs < DAYS * 86_400_000; step++, runtime.nowMs += STEP_MS) {
		faults.set(load, "heat", textAt(step));
		faults.turn(runtime.nowMs);
		// `sendAlerts` saves its clock once a minute while there is a problem.
		if (step % 2 === 0) write("alertsClock", `${runtime.nowMs}`);
	}
	return Math.ceil((pages.erases * 3653) / DAYS);
}

describe("a fault that flaps for ten years", () => {
	const kinds: Record<string, Parameters<typeof wearOf>[0]> = {
		"each minute": (step) => (step % 2 ? undefined : TEXT),
		"just slowly enough for each end to be saved": (step) => (step % 22 ? undefined : TEXT),
		"between two texts, each of which is saved": (step) => (step % 42 < 21 ? TEXT : TEXT.toUpperCase()),
		"with a reading in its text": (step) => (step % 3 ? `${TEXT}${step % 997} °C` : undefined),
		"with words that never repeat": (step) => TEXT + step.toString(36),
	};
	for (const [kind, textAt] of Object.entries(kinds))
		it(`${kind} does not wear the settings out`, () => {
			const erases = wearOf(textAt);
			assert.ok(erases > 0 && erases < ERASES_MAX, `${erases} erases`);
		});
});
