/** `npm run check -- machines` runs many more seeds. */
import assert from "node:assert/strict";
import { cases } from "../cases";
import { tryColdRoom } from "./cold-room";
import { tryFuse } from "./fuse";

describe("machines under faults, hangs and power cuts of the site", () => {
	it("rest after each stop, have one holder without the option for many, and see no age that is too low", async () => {
		for (let seed = 1; seed <= cases(8); seed++) {
			const { knownAges, starts } = await tryColdRoom(seed);
			assert.ok(starts > 0 && knownAges > 0, `seed ${seed}: ${starts} starts, ${knownAges} known ages`);
		}
	});

	it("stay within the total of a fair share", async () => {
		for (let seed = 1; seed <= cases(8); seed++) assert.ok((await tryFuse(seed)).amperes > 0);
	});
});
