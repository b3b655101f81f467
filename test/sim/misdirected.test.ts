import assert from "node:assert/strict";
import { SimulatedFlash } from "../../sim/flash/simulated-flash.ts";
import { Random } from "../../sim/random.ts";

describe("a misdirected program of the simulated flash", () => {
	it("avoids a sector whose erase was cut off, where it would count as the journal's mistake", () => {
		for (let seed = 1; seed <= 20; seed++) {
			const random = new Random(seed);
			const flash = new SimulatedFlash(8192, 4096);
			flash.arm(random, "unsettled erase", 0);
			assert.throws(() => flash.erase(4096));
			flash.powerOn();
			flash.misdirect(random, [0, 8192]);
			flash.program(0, new Uint8Array(16), 0, 16);
			assert.ok(flash.bytes.indexOf(0) > 0);
		}
	});
});
