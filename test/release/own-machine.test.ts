/** Clients and members of the previous release and of today, with a state machine of their own. */
import assert from "node:assert/strict";
import { HIGHEST_LEVEL } from "../../core/level.ts";
import { PROFILE_A } from "../../core/limits.ts";
import { DONE, KEY_NOT_FOUND } from "../../core/reasons.ts";
import { TallySite } from "../sim/tally-site.ts";
import { LAST_RELEASE } from "../stored/releases.ts";
import { inHistory, releasedModules } from "./builds.ts";

function assertServes(site: TallySite): void {
	site.flood(100, 2, 12);
	assert.equal(site.end(site.begin(0, DONE, PROFILE_A.commandBytes)), DONE);
	assert.equal(site.end(site.begin(0, KEY_NOT_FOUND)), KEY_NOT_FOUND);
	assert.deepEqual([site.count(DONE), site.settle().revision], [101, 101]);
	const call = site.beginUnanswered();
	site.world.crash(site.leader);
	site.world.links.calm();
	assert.equal(site.end(call), DONE);
	assert.equal(site.settle().revision, 102);
}

describe("a state machine of one's own, across releases", () =>
	inHistory([LAST_RELEASE], () => {
		const { level } = LAST_RELEASE;
		let released: TallySite["code"];
		before(async () => {
			released = await releasedModules("sim/world/world.ts", "sim/world/client-end.ts", "core/client/commands.ts");
		});

		it("serves today's clients from the previous release's members", () =>
			assertServes(new TallySite({ code: { World: released.World }, level })));

		for (const at of new Set([level, HIGHEST_LEVEL]))
			it(`serves the previous release's clients from today's members, at level ${at}`, () => {
				const { ClientEnd, propose } = released;
				assertServes(new TallySite({ code: { ClientEnd, propose }, level: at }));
			});
	}));
