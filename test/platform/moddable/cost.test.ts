/** What the default image of an ESP32 costs on RV32IMC. */
import assert from "node:assert/strict";
import { type Measured, measureDefaultImage } from "../../../scripts/measure/chip/measure.ts";
import { CHIP_MODELS, millisecondsOf } from "../../../scripts/measure/chip/model.ts";
import { describeRiscv } from "../../xs-tools.ts";

const MARGIN = 1.05;
/** Instructions of an entry without a key. */
const ENTRY = 493_146;
/** By load: instructions, and the misses of a C3. Those of the larger caches move by a fifth with the code's addresses. */
const COUNTS = {
	put: [739_196, 13_330],
	get: [504_439, 10_019],
	"watch event": [135_774, 2_006],
	"idle second": [3_470_080, 60_808],
};
/** By load and chip: at most half of the modelled time of the plain image. */
const MILLISECONDS_MAX = {
	put: { ESP32: 14.5, C3: 36, C6: 13.5, S3: 10.5 },
	"idle second": { ESP32: 76.5, C3: 150, C6: 64, S3: 41.5 },
};

describe("the model of the chips", () => {
	it("takes a cycle for an instruction, and for a miss 84 clocks of the flash with four wires or 152 with two", () => {
		const [c3, c6] = CHIP_MODELS;
		assert.deepEqual([millisecondsOf(c3, 160_000, 0), millisecondsOf(c3, 0, 80_000)], [1, 152]);
		assert.equal(millisecondsOf(c6, 0, 80_000), 84);
	});
});

describeRiscv("the default image of an ESP32", () => {
	let measured: Measured;
	const loadOf = (name: string) => measured.loads.find(({ load }) => load === name) ?? assert.fail(name);

	before(async () => {
		measured = await measureDefaultImage();
	});

	it("needs at most 5 % more instructions and cache misses than were measured", () => {
		const { entry } = measured;
		assert.ok(entry.instructions_per_entry <= MARGIN * ENTRY, JSON.stringify(entry));
		for (const [name, counts] of Object.entries(COUNTS)) {
			const load = loadOf(name);
			for (const [i, counted] of [load.instructions, load.cache_misses["C3"]].entries())
				assert.ok(counted > 0 && counted <= MARGIN * counts[i], JSON.stringify(load));
		}
	});

	it("takes at most half of the plain image's modelled time on each chip", () => {
		for (const [name, limits] of Object.entries(MILLISECONDS_MAX))
			for (const [chip, limit] of Object.entries(limits))
				assert.ok(loadOf(name).modelled_milliseconds[chip] <= limit, JSON.stringify(loadOf(name)));
	});
});
