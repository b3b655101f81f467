/** A cluster whose table of terms is full, on its way from the previous release to today's code and back. */
import assert from "node:assert/strict";
import { UNKNOWN_FORMAT } from "../../core/journal/status.ts";
import { World } from "../../sim/world/world.ts";
import { HOUR_MS, MINUTE_MS, StuckSite } from "../core/replica/stuck.ts";
import { LAST_RELEASE } from "../stored/releases.ts";
import { inHistory, releasedModules } from "./builds.ts";

describe("a cluster with a full table of terms, across releases", () =>
	inHistory([LAST_RELEASE], () => {
		const { level } = LAST_RELEASE;
		let Released: typeof World;
		before(async () => {
			({ World: Released } = await releasedModules("sim/world/world.ts"));
		});

		function assertServesWith(site: StuckSite, Kind: typeof World): void {
			site.flash(Kind);
			site.boot();
			site.assertServes();
			site.world.run(site.world.nowMs + 3000);
		}

		const spells: Record<string, (site: StuckSite) => void> = {
			"a steady delay": (site) => site.delay(15 * MINUTE_MS),
			"an apply that throws": (site) => site.throwInApply(15 * MINUTE_MS, 24 * HOUR_MS),
		};
		for (const [name, suffer] of Object.entries(spells))
			it(`recovers with all its data from ${name} under 0.9.0, and can go back afterwards`, () => {
				const site = new StuckSite({ level }, Released);
				suffer(site);
				for (const node of site.world.nodes) node.clock.jump(24 * HOUR_MS);
				assert.ok(!site.serves(), "the release is not stuck");
				assertServesWith(site, World);
				assertServesWith(site, Released);
			});

		it("is not opened by a release that would forget its adopted term", () => {
			const site = new StuckSite({ level });
			site.throwInApply(5 * MINUTE_MS);
			site.flash(Released);
			site.boot();
			for (const { replica } of site.world.nodes) assert.equal(replica?.journalStatus, UNKNOWN_FORMAT);
			assertServesWith(site, World);
		});
	}));
