/** The recipes `settings` and `readings` as compact code in XS, and their absence from a program that imports neither. */
import assert from "node:assert/strict";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { measureMemory } from "../../../host/build/chip/memory.ts";
import { translate } from "../../../host/build/chip/modules.ts";

const HOUSE = join(import.meta.dirname, "manifest.json");

describe("settings and readings on a chip", () => {
	it("give the same as in a test, and fit the pools of a C3 in constant memory", async () => {
		const { output, ...memory } = await measureMemory(HOUSE, { minutes: 10 });
		assert.deepEqual(output.match(/(?<=house: )[^\r\n]*/g), [
			'defaults [true,20,"low"]',
			'stored [false,-4.5,"high"]',
			"wrong [null,null,null]",
			'fresh [{"id":1,"value":21.5},{"id":200,"value":21.5}]',
			"old []",
		]);
		assert.ok(memory.freeBytes > 8192 && memory.shrinksBytesPerHour === 0, JSON.stringify(memory));
	});

	it("are not in the image of a program that imports only another recipe", async () => {
		async function partsIn(manifest: string): Promise<string[]> {
			using folder = mkdtempDisposableSync(join(tmpdir(), "balsa-house-"));
			await translate(manifest, "esp32/esp32c3", join(folder.path, "code"));
			const code = readFileSync(join(folder.path, "code/balsa-bundle.js"), "utf8");
			// A text each of the two recipes, and of the entities, `lastKnown` and `ageOf` below them.
			const parts = ["call readings once", "is no switch", String.raw`(\.\d+)?$`, "that lastKnown has got", '"ageOf"'];
			return parts.filter((part) => code.includes(part));
		}
		assert.equal((await partsIn(HOUSE)).length, 5);
		assert.deepEqual(await partsIn(join(import.meta.dirname, "../meter/manifest.json")), []);
	});
});
