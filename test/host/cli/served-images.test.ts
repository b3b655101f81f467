/**
 * Flash that released commits wrote. A member of this version must serve from it all that a member of that commit served.
 *
 * `BALSA_WRITE_IMAGES=COMMIT npx mocha test/host/cli/served-images.test.ts`, in a checkout of that commit, adds its missing images.
 */
import assert from "node:assert/strict";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { BASE_LEVEL } from "../../../core/level.ts";
import { BUILD } from "../../../core/raft/data/levels.ts";
import { openSurvivor } from "../../../core/replica/recover.ts";
import { ImageFlash } from "../../../platform/node/member/image.ts";
import { survivorOf } from "../../../platform/node/member/tree-image.ts";
import { type Content, KINDS, type Kind, livedMember, Served } from "./served-images.ts";

const FOLDER = join(import.meta.dirname, "flash-images");
const NAMES = Object.keys(KINDS) as Kind[];

function write(folder: string): void {
	mkdirSync(folder, { recursive: true });
	for (const kind of NAMES) {
		if (existsSync(join(folder, `${kind}.gz`))) continue;
		const served = livedMember(kind);
		const { journal } = served.member;
		assert.ok(journal.snapshotIndex > 0 && journal.lastIndex > journal.snapshotIndex + 40);
		if (kind.startsWith("f")) assert.ok(served.tombstones() > 100, `${served.tombstones()} tombstones`);
		if (kind.startsWith("m")) assert.ok(journal.log.ring.headSequence > journal.log.ring.sectors);
		writeFileSync(join(folder, `${kind}.gz`), gzipSync(served.flash, { level: 9 }));
		writeFileSync(join(folder, `${kind}.json.gz`), gzipSync(JSON.stringify(served.content()), { level: 9 }));
	}
}

function hashOfKeys(kind: Kind, image: Uint8Array): number {
	const { limits } = KINDS[kind];
	const journal = openSurvivor(new ImageFlash(image, image.length), limits);
	const survivor = typeof journal === "number" ? journal : survivorOf(journal, limits);
	return typeof survivor === "number" ? assert.fail(`the flash has status ${survivor}`) : survivor.store.stateHash();
}

describe("a member on the flash of a released commit", () => {
	const written = process.env["BALSA_WRITE_IMAGES"];
	if (written) write(join(FOLDER, `commit-${written}`));
	const folders = readdirSync(FOLDER).filter((name) => name.startsWith("commit-"));

	it("has the images of the first release", () => assert.ok(folders.includes("commit-2337fb36")));

	for (const folder of folders)
		for (const kind of NAMES.filter((name) => existsSync(join(FOLDER, folder, `${name}.gz`))))
			it(`serves every key, revision and lease of ${folder}/${kind}, and goes on`, () => {
				const read = (suffix: string) => gunzipSync(readFileSync(join(FOLDER, folder, kind + suffix)));
				const recorded: Content = JSON.parse(read(".json.gz").toString());
				const raised = new Served(kind, read(".gz"), BUILD);
				assert.deepEqual(raised.content(), recorded);
				assert.equal(raised.member.raft.configuration.level, BASE_LEVEL);
				// A tree continues the hash of its manifest. Its peers may have computed theirs from the keys.
				assert.equal(raised.member.store.stateHash(), hashOfKeys(kind, read(".gz")));

				// A lease must know its old keys, and a snapshot of this version must hold all others, also at the old level.
				const served = new Served(kind, read(".gz"));
				const [[ended], ...leases] = recorded.leases;
				const keys = recorded.keys.filter((key) => key[5] !== ended);
				assert.ok(keys.length > 100 && keys.length < recorded.keys.length);
				served.revoke(ended);
				const { snapshots } = served.member;
				const { taken } = snapshots;
				snapshots.take();
				const after = { revision: recorded.revision + 1, keys, leases };
				assert.deepEqual(served.content(), after);
				assert.ok(snapshots.taken > taken);
				assert.deepEqual(new Served(kind, served.flash).content(), after);
			});
});
