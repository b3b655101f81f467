/** What the default image of an ESP32 costs. `npm run bench -- --chips` prints the figures. */
import assert from "node:assert/strict";
import { IMAGES, measureImage } from "../../../scripts/measure/chip/measure";
import { CHIP_MODELS, millisecondsOf } from "../../../scripts/measure/chip/model";
import { describeXs } from "../../xs-tools";

const MARGIN = 1.05;
/** Instructions of an entry without a key, and the most that it may ever take. */
const [ENTRY, ENTRY_MAX] = [591_663, 600_000];
/** By load: instructions, and then the misses of the C3, C6, ESP32 and S3. */
const COUNTS = {
	put: [774_769, 10_640, 5_658, 6_315, 2_857],
	get: [512_851, 7_631, 2_965, 3_605, 1_634],
	"watch event": [149_440, 1_669, 943, 1_019, 523],
	"idle second": [3_712_841, 46_372, 16_597, 21_370, 9_831],
};

describe("the model of the chips", () => {
	it("takes a cycle for an instruction, and for a miss 84 clocks of the flash with four wires or 152 with two", () => {
		const [c3, c6] = CHIP_MODELS;
		assert.deepEqual([millisecondsOf(c3, 160_000, 0), millisecondsOf(c3, 0, 80_000)], [1, 152]);
		assert.equal(millisecondsOf(c6, 0, 80_000), 84);
	});
});

describeXs("the default image of an ESP32", () => {
	it("needs at most 5 % more instructions and cache misses than were measured", async () => {
		const { entry, loads } = await measureImage(IMAGES.default);
		assert.ok(entry.instructions_per_entry <= Math.min(MARGIN * ENTRY, ENTRY_MAX), JSON.stringify(entry));
		const counted = Object.fromEntries(
			loads.map((each) => [each.load, [each.instructions, ...Object.values(each.cache_misses)]]),
		);
		for (const [load, counts] of Object.entries(COUNTS))
			for (const [i, count] of counts.entries())
				assert.ok(counted[load][i] > 0 && counted[load][i] <= MARGIN * count, `${load}: ${JSON.stringify(counted)}`);
	});
});
