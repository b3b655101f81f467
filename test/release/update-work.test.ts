/** `balsa update` compares the work of today's boards with that of the previous release, which reports less of it. */
import assert from "node:assert/strict";
import { pump, workSites } from "../host/update/work-site";
import { LAST_RELEASE } from "../stored/releases";
import { inHistory } from "./builds";
import { OLD } from "./update-site";

describe(`an update from ${LAST_RELEASE.version}`, () =>
	inHistory([LAST_RELEASE], () => {
		const start = workSites();

		it("goes back for a new fault or a renamed job", async () => {
			const work = await start(pump(), { image: OLD });
			await work.refuses(pump((_, seconds) => (seconds >= 15 ? "no temperature" : undefined)));
			assert.doesNotMatch((await work.site.run("status")).out, /JOB_FAULT/);
			await work.refuses(pump(undefined, "well"));
			await work.assertPumps(0);
		});

		it("goes on while the well is dry, also if the new program finds that anew after its boot", async () => {
			const dryAfter = (limit: number) => pump((_, seconds) => (seconds >= limit ? "the well is dry" : undefined));
			await (await start(dryAfter(1), { image: OLD })).keeps(dryAfter(3));
		});
	}));
