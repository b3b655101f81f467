/** The bounds that `npm run check -- moddable` puts on the images. */
import assert from "node:assert/strict";
import { judgeSize } from "../../scripts/build/image-sizes.ts";

function broken(project: string, bytes: number, isPlain = false, hasIo = false): string {
	const { fits, line } = judgeSize({ bytes, hasIo, isPlain, project });
	return fits ? "" : line;
}

describe("the size of an image", () => {
	it("must fit the smallest slot that it has fitted", () => {
		assert.match(broken("door", 800_000), /left with --flash 4/);
		assert.deepEqual([broken("well", 800_000), broken("pump", 1_400_000, true)], ["", ""]);
		assert.match(broken("well", 1_800_000, true), /left with one slot/);
	});

	it("counts the C of the classes for pins and buses", () => {
		assert.equal(broken("pump", 720_000), "");
		assert.match(broken("pump", 720_000, false, true), /left with --flash 4/);
	});
});
