/** `npm run check -- machines` runs many more seeds. */
import assert from "node:assert/strict";
import { SIMULATED_BOARDS } from "../../scripts/verify/source-hash";
import { cases, trySeeds } from "../cases";
import { tryColdRoom } from "./cold-room";
import { tryFuse } from "./fuse";

const SOURCES = [...SIMULATED_BOARDS, "test/machines"];

describe("machines under faults, hangs and power cuts of the site", () => {
	it("rest after each stop, have one holder without the option for many, and see no age that is too low", async () => {
		const { knownAges, starts } = await tryColdRoom(1);
		assert.ok(starts > 0 && knownAges > 0, `${starts} starts, ${knownAges} known ages`);
		await trySeeds(cases(8) - 1, SOURCES, "machines --only cold-room", tryColdRoom);
	});

	it("stay within the total of a fair share", async () => {
		assert.ok((await tryFuse(1)).amperes > 0);
		await trySeeds(cases(8) - 1, SOURCES, "machines --only fuse", tryFuse);
	});
});
