/** Which sites `balsa update` refuses. test/release/update.test.ts updates the previous release from a lower level. */
import assert from "node:assert/strict";
import { BUILD } from "../../../core/raft/data/levels.ts";
import type { Library } from "../../release/update-site.ts";
import { RELEASES } from "../../stored/releases.ts";
import { pump, workSites } from "./work-site.ts";

const [OLDER, PREVIOUS] = RELEASES.slice(-2);

describe(`an update of members that speak only the levels of ${OLDER.version}`, () => {
	const start = workSites();

	async function siteWithOld(...ids: number[]) {
		const libraries: Library[] = [];
		const work = await start(({ id, library }) => (libraries[id] = library));
		for (const id of ids) {
			const { raft } = libraries[id].default.supervisor()["runtime"]!.host.node!.member!;
			Object.assign(raft, { build: { ...BUILD, highest: OLDER.level } });
		}
		return work;
	}

	it("sends nothing, and says what to do", async () => {
		const text = await (await siteWithOld(1, 2, 3)).refuses(pump());
		const finding = `${OLDER.version} or older runs on members 1, 2, 3, so nothing was sent`;
		assert.match(
			text,
			new RegExp(`^balsa: RELEASE_TOO_OLD: .*${finding}. Upgrade the site to ${PREVIOUS.version} first`),
		);
	});

	it("sends nothing to the other members of a mixed site, unless the old one is off", async () => {
		const work = await siteWithOld(2);
		for (const words of [[], ["--only", "3"]])
			assert.match(await work.refuses(pump(), ...words), /^balsa: RELEASE_TOO_OLD: .* runs on member 2, so/);
		work.site.members[1].cutPower();
		// Two voters cannot spare one, which the command finds only after it has sent the image.
		assert.match(await work.refuses(pump(), "--only", "3"), /member 3 receives.*QUORUM_AT_RISK/s);
	});
});
