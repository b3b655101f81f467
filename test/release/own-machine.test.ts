/** Clients and members of the previous release and of today, with a state machine of their own. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { PROFILE_A } from "../../core/limits.ts";
import { DONE, KEY_NOT_FOUND } from "../../core/reasons.ts";
import { TallySite } from "../sim/tally-site.ts";
import { LAST_RELEASE } from "../stored/releases.ts";
import { inHistory, rootOf } from "./builds.ts";

const released = (path: string) => import(join(rootOf(LAST_RELEASE), path));

/** A command of such a mix may be applied twice, but only if the network loses or doubles a datagram. */
function assertServes(site: TallySite): void {
	site.flood(100, 2, 12);
	assert.equal(site.end(site.begin(0, DONE, PROFILE_A.commandBytes)), DONE);
	assert.equal(site.end(site.begin(0, KEY_NOT_FOUND)), KEY_NOT_FOUND);
	assert.deepEqual([site.count(DONE), site.settle().revision], [101, 101]);
	const call = site.beginUnanswered();
	site.world.crash(site.leader);
	site.world.links.calm();
	assert.equal(site.end(call), DONE);
	assert.ok(site.settle().revision >= 102);
}

describe("a state machine of one's own, across releases", () =>
	inHistory([LAST_RELEASE], () => {
		it("serves today's clients from the previous release's members", async () => {
			const { World } = await released("sim/world/world.ts");
			assertServes(new TallySite({ code: { World }, level: LAST_RELEASE.level }));
		});

		for (const level of [LAST_RELEASE.level, undefined])
			it(`serves the previous release's clients from today's members, at ${level ? "its" : "the highest"} level`, async () => {
				const { ClientEnd } = await released("sim/world/client-end.ts");
				const { propose } = await released("core/client/commands.ts");
				assertServes(new TallySite({ code: { ClientEnd, propose }, level }));
			});
	}));
