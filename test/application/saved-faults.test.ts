/** Which faults an image finds in the settings. */
import assert from "node:assert/strict";
import { checksumOf } from "../../application/job/fault-setting.ts";
import { SavedFaults } from "../../application/job/saved-faults.ts";
import type { Runtime } from "../../application/runtime/runtime.ts";
import { FIRMWARE_RUNNING } from "../../core/ports.ts";

const PUMP = Object.freeze({ name: Uint8Array.of(1), isExclusive: true });

describe("the saved faults", () => {
	let setting: string;

	/** Boots a confirmed image, whose program asks for the pump. */
	function boot(image: number): SavedFaults {
		const memos = { read: () => setting, write: (_: string, text: string) => (setting = text) };
		const firmware = { state: (which: number) => (which === FIRMWARE_RUNNING ? image : 0) };
		const runtime = { host: { memos, firmware }, nowMs: 0, closings: 0, activities: [], begin() {}, side: {} };
		const faults = SavedFaults.of(runtime as unknown as Runtime);
		faults.add(PUMP, []);
		return faults;
	}
	const textsIn = (image: number) => boot(image).all.map(({ text }) => text);

	it("lose only what began under a confirmed image that is given up, and only once another image boots", () => {
		setting = `1 ${checksumOf(PUMP.name)} jammed`;
		const faults = boot(2);
		faults.set(PUMP, "", "no sensor");
		faults.set(PUMP, "bus", "no bus");
		faults.refuseImage();
		const refused = setting;
		assert.deepEqual(textsIn(1), ["jammed"]);
		setting = refused;
		assert.deepEqual([2, 3].map(textsIn), Array(2).fill(["no sensor", "no bus"]));
	});

	it("are read from the rows and lines of 0.9.0, and then saved as rows alone", () => {
		setting =
			'[222,0,[[2175060653,0,4,"seal",111,53918],[2175060653,0,4,"bus",111,"no bus"]]]\n111 2175060653 the seal leaks';
		assert.deepEqual(textsIn(3), ["the seal leaks", "no bus"]);
		assert.equal(setting, '[3,0,[[2175060653,0,4,"seal",0,"the seal leaks"],[2175060653,0,4,"bus",0,"no bus"]]]');
	});

	it("keep each character of a text", () => {
		const text = 'the "seal" \\ leaks\t\0 at 5 °C 💧';
		setting = "";
		boot(1).set(PUMP, "", text);
		assert.deepEqual(textsIn(1), [text]);
	});

	it("keep the lines of each earlier image, because the last one may have been refused", () => {
		setting = `1 ${checksumOf(PUMP.name)} jammed\n2 7 no sensor`;
		assert.deepEqual([3, 4].map(textsIn), Array(2).fill(["jammed", "no sensor"]));
	});
});
