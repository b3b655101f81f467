/** A restore lets the time since the backup pass for the values that expire. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { Configuration, ROLE_VOTER } from "../../../core/configuration.ts";
import { openSurvivor } from "../../../core/replica/recover.ts";
import { type Backup, backupText, readBackupFile } from "../../../host/admin/backup/file.ts";
import { connect } from "../../../host/exports/client.ts";
import { imagesOfBackup } from "../../../host/launcher/restore.ts";
import { ImageFlash } from "../../../platform/node/member/image.ts";
import { profileNamed } from "../../../platform/node/member/profile.ts";
import { survivorOf } from "../../../platform/node/member/tree-image.ts";
import { useQuickTime } from "../../quick-time.ts";
import { Scratch } from "../../stored/golden.ts";
import { until } from "../emulator/wait.ts";
import { CLUSTER_ID, HostCluster } from "./host-cluster.ts";
import { runCommand } from "./in-process.ts";

const DAY_SECONDS = 86_400;

describe("the restore of a backup with values that expire", () => {
	useQuickTime();
	const scratch = new Scratch();
	let backup: Backup;

	function takenAgo(seconds: number, changes: object = {}): string {
		const taken = new Date(Date.now() - 1000 * seconds).toISOString();
		return scratch.write("dated.balsa", backupText({ ...backup, ...changes, taken }));
	}

	async function restore(path: string): Promise<string> {
		const words = ["restore", path, "--peers", "1=127.0.0.1:7000", "--data", scratch.folder, "--profile", "A"];
		const { code, error, out } = await runCommand(words);
		assert.equal(code, 0, error);
		return out;
	}

	function keysIn(bytes: Uint8Array): string[] {
		const { limits } = profileNamed("A");
		const journal = openSurvivor(new ImageFlash(bytes, bytes.length), limits);
		const survivor = typeof journal === "number" ? journal : survivorOf(journal, limits);
		assert.ok(typeof survivor !== "number");
		const keys = backup.pairs.map(({ key }) => key).filter((key) => survivor.store.view.get(key, 0, key.length, 0));
		return keys.map((key) => String(Buffer.from(key)).replace(/\/w[0-9a-f]{12}$/, "/holder"));
	}

	const LEFT = ["balsa/receipt/t22", "fixed", "pump/holder", "quarter"];

	before(async () => {
		const members = await HostCluster.start(1);
		const own = await connect({ members: members.address(1), clusterId: CLUSTER_ID });
		try {
			await own.put("fixed", "1");
			await own.put("cellar", "2", { ttlSeconds: 300 });
			await own.put("quarter", "3", { ttlSeconds: 90 * DAY_SECONDS });
			const job = own.lead("pump", { seconds: 300 });
			await until("the job starts", () => job.token > 0);
			const path = `${members.folder}/cluster.balsa`;
			assert.equal((await members.balsa("backup", path)).code, 0);
			backup = readBackupFile(path);
		} finally {
			await own.close();
			members.stop();
		}
	});

	it("leaves out and names those whose time has run out, and lets a job wait for its old holder", async () => {
		const out = await restore(takenAgo(30 * DAY_SECONDS));
		assert.deepEqual(keysIn(readFileSync(scratch.path("1.flash"))), LEFT);
		assert.match(out, /their time has run out since the backup of .*:\n {2}cellar\nNext/);
	});

	it("does the same for a local cluster of emulated boards or processes", () => {
		let said = "";
		const path = takenAgo(30 * DAY_SECONDS);
		const imageOf = imagesOfBackup(path, scratch.path("boards"), profileNamed("A"), (text) => (said += text));
		const configuration = new Configuration(1);
		configuration.add(1, 1, ROLE_VOTER, 1, 1);
		const image = imageOf({ clusterHigh: 1, clusterLow: 2, id: 1, incarnation: 1 }, configuration, []);
		assert.deepEqual(keysIn(image), LEFT);
		assert.match(said, /:\n {2}cellar$/);
	});

	it("keeps a value for its time to live", async () => {
		assert.doesNotMatch(await restore(takenAgo(299)), /run out/);
		assert.ok(keysIn(readFileSync(scratch.path("1.flash"))).includes("cellar"));
	});

	it("counts from what a lease had left at the backup", async () => {
		const { lease } = backup.pairs.find(({ key }) => String(key) === "cellar") ?? assert.fail();
		assert.ok((backup.secondsLeft?.[lease] ?? 0) > 300);
		assert.match(await restore(takenAgo(100, { secondsLeft: { [lease]: 50 } })), /\n {2}cellar\n/);
	});

	it("gives the other values only the rest of their time", async () => {
		using restored = await HostCluster.restore(takenAgo(170 * DAY_SECONDS, { secondsLeft: undefined }), 1);
		const client = await restored.client();
		const [{ remainingMs }] = (await client.leases()).leases;
		const days = remainingMs / 1000 / DAY_SECONDS;
		assert.ok(days > 9.9 && days < 10.5, `${days}`);
	});
});
