/** A program that counts pulses, in XS with the pools of an ESP32-C3. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { measureMemory } from "../../host/build/chip/memory.ts";

describe("a pulse counter in XS", () => {
	it("fits the pools of a C3 for ten minutes, in constant memory", async () => {
		const memory = await measureMemory(join(import.meta.dirname, "meter/manifest.json"), { minutes: 10 });
		assert.ok(memory.freeBytes > 8192 && memory.shrinksBytesPerHour === 0, JSON.stringify(memory));
	});
});
