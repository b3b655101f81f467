/** Profile F through the commands: restore, serve, count, backup, format and recover. */
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Configuration, ROLE_VOTER } from "../../../core/configuration.ts";
import { planLayout } from "../../../core/journal/medium/layout.ts";
import { GEOMETRY_DIFFERS } from "../../../core/journal/status.ts";
import { PROFILE_F } from "../../../core/limits.ts";
import { DONE, KEY_TOO_LARGE, TOO_MANY_OPERATIONS } from "../../../core/reasons.ts";
import { LsmReplica } from "../../../core/replica/lsm/replica.ts";
import { RECOVERY_STEP } from "../../../core/replica/recover.ts";
import { treeEngineOf } from "../../../core/store/lsm/engine.ts";
import { Store } from "../../../core/store/store.ts";
import { type Backup, backupText, fieldsOf, readBackup, SHARED_NUMBERS } from "../../../host/admin/backup/file.ts";
import { Progress } from "../../../host/admin/backup/progress.ts";
import { takeBackup } from "../../../host/admin/backup/state.ts";
import { FLASH_FILE_BYTES, writeFlash } from "../../../host/emulator/flash-file.ts";
import { profileIn, profileOfProject } from "../../../host/launcher/cluster-profile.ts";
import type { Pair } from "../../../platform/node/client/answers.ts";
import { BalsaClient } from "../../../platform/node/client/client.ts";
import { parseClusterId } from "../../../platform/node/drivers/cluster-id.ts";
import { formattedImage, ImageFlash } from "../../../platform/node/member/image.ts";
import { BalsaMember, flashPath } from "../../../platform/node/member/member.ts";
import { profileNamed, profileOfFile } from "../../../platform/node/member/profile.ts";
import { suiteFolder } from "../../folders.ts";
import { useQuickTime } from "../../quick-time.ts";
import { CLUSTER_ID, HostCluster } from "./host-cluster.ts";
import { runCommand } from "./in-process.ts";

const F = profileNamed("F");
const M = profileNamed("M");
const KEYS = PROFILE_F.keys - 10;
const LEASE = 7;
const IDENTITY = { clusterHigh: 0x0ba15a00, clusterLow: 0x11223344, id: 1, incarnation: 1 };

const keyOf = (number: number) => `key/${String(number).padStart(5, "0")}`;

/** @param leased how many of the first keys have a lease */
function backupOf(keys: number, leased: number): Backup {
	const pairs: Pair[] = Array.from({ length: keys }, (_, number) => ({
		key: Buffer.from(keyOf(number)),
		value: Buffer.from(`value of ${number}`.padEnd(27, ".")),
		createRevision: number + 1,
		modRevision: number + 1,
		version: 1,
		lease: number < leased ? LEASE : 0,
	}));
	const defaults = new Configuration(1);
	const configuration = Object.fromEntries(
		SHARED_NUMBERS.map((name) => [name, defaults[name]]),
	) as Backup["configuration"];
	const head = { cluster: CLUSTER_ID, taken: new Date().toISOString(), members: ["1=127.0.0.1:7000"], configuration };
	return { ...head, hasKey: false, revision: keys, pairs, leases: [{ lease: LEASE, seconds: 600 }] };
}

function imageOf({ limits, partitionBytes }: typeof F): Uint8Array {
	const configuration = new Configuration(limits.members);
	configuration.add(1, 1, ROLE_VOTER, 1, 1);
	return formattedImage(IDENTITY, configuration, limits, partitionBytes);
}

describe("profile F in the commands", () => {
	useQuickTime();
	const full = backupOf(KEYS, 3);
	const folder = suiteFolder();
	const path = join(folder, "full.balsa");
	let cluster: HostCluster;
	let client: BalsaClient;
	before(async () => {
		writeFileSync(path, backupText(full));
		cluster = await HostCluster.restore(path, 1, "--profile", "F");
		client = await cluster.client();
	});
	after(() => cluster.stop());

	it("restores a full store into a tree, and backs the same keys up again", async () => {
		assert.ok(treeEngineOf(cluster.members.get(1)?.running.machine));
		const again = join(folder, "again.balsa");
		assert.equal((await cluster.balsa("backup", again)).code, 0);
		const { leases, pairs, profile, revision } = readBackup(readFileSync(again), again);
		assert.deepEqual([revision > KEYS + RECOVERY_STEP, profile, leases], [true, "F", full.leases]);
		assert.deepEqual(pairs.map(fieldsOf), full.pairs.map(fieldsOf));
	});

	it("names the profile that holds a backup, and refuses a lease with more keys than one command may delete", async () => {
		const restore = (file: string, ...more: string[]) =>
			runCommand(["restore", file, "--peers", "1=127.0.0.1:7000", "--data", join(folder, "none"), ...more]);
		assert.match((await restore(path)).error, /NO_SPACE: .* profile M allows; give --profile F/);
		const leased = join(folder, "leased.balsa");
		writeFileSync(leased, backupText(backupOf(300, 257)));
		assert.match((await restore(leased, "--profile", "F")).error, /NO_SPACE: .* profile F allows; give --profile L/);
	});

	it("counts a long range in parts, so that no turn reads all keys", async () => {
		const { view } = cluster.members.get(1)?.running.store ?? assert.fail("no member");
		const range = view.range.bind(view);
		let most = 0;
		view.range = (...words) => {
			const end = range(...words);
			most = Math.max(most, view.count);
			return end;
		};
		for (const count of [0, 1, 255, 256, 257, 512, 513, KEYS - 5])
			assert.equal((await client.count(keyOf(5), keyOf(5 + count))).count, count);
		assert.equal(most, PROFILE_F.commandKeys);
		view.range = range;
		const { revision } = await client.delete(keyOf(9000));
		assert.equal((await client.count("", "", revision - 1)).count, KEYS);
		assert.equal((await cluster.balsa("range", "--count-only")).out, `${KEYS - 1}\n`);
	});

	it("refuses what is beyond its limits by name", async () => {
		assert.equal((await client.put("k".repeat(65), "")).reason, KEY_TOO_LARGE);
		assert.equal((await client.deleteRange(keyOf(100), keyOf(357))).reason, TOO_MANY_OPERATIONS);
	});

	it("backs up while others write, even if the pages take longer than the time limit", async () => {
		const slow = await cluster.client();
		let pages = 0;
		slow.rangePage = async (from, _to, options) => {
			if (++pages === 2) {
				await sleep(1100);
				await client.put(keyOf(0), "late");
			}
			return BalsaClient.prototype.rangePage.call(slow, from, keyOf(60), options, 60_000);
		};
		// Only the backup's own limit is short: a slow host must not end a single call.
		slow.leases = () => client.leases();
		slow.members = () => client.members();
		slow.range = (from, to) => client.range(from, to);
		slow.status = (member) => client.status(member);
		const partial = join(folder, "slow.partial");
		const { pairs } = await Progress.inFile(partial, CLUSTER_ID, (progress) => takeBackup(slow, progress, 1000));
		slow.destroy();
		assert.equal(Buffer.from(pairs[0].value).toString(), "late");
	});

	it("recovers by force what the tables and the log hold", async () => {
		assert.equal((await client.put("last", "in the log")).reason, DONE);
		const before = await client.range("", "");
		const { clusterHigh, clusterLow } = cluster.members.get(1)?.running.journal ?? assert.fail("no member");
		cluster.crash(1);
		const flash = flashPath(cluster.folder, 1);
		const old = [clusterHigh, clusterLow].map((half) => half.toString(16).padStart(8, "0")).join("");
		const done = await runCommand(["recover", flash, "--force", "--cluster-id", old, "--json"]);
		assert.equal(done.code, 0, done.error);
		await cluster.boot(1);
		const members = [{ id: 1, address: "127.0.0.1", port: cluster.port(1) }];
		const id = parseClusterId(JSON.parse(done.out).cluster) ?? assert.fail("no cluster id");
		const next = await BalsaClient.open({ ...id, members });
		const after = await next.range("", "");
		const revoked = await next.revoke(LEASE);
		const { count } = await next.count("", "");
		next.destroy();
		assert.deepEqual(after.pairs.map(fieldsOf), before.pairs.map(fieldsOf));
		assert.ok(after.revision > before.revision);
		// The first key lost its lease with the late put.
		assert.deepEqual([revoked.reason, count], [DONE, before.pairs.length - 2]);
	});

	it("recovers nothing from a rotten table, and writes nothing", async () => {
		const data = join(folder, "rotten");
		await runCommand(["restore", path, "--peers", "1=127.0.0.1:7000", "--data", data, "--profile", "F"]);
		const bytes = readFileSync(flashPath(data, 1));
		const { snapshots, tree } = planLayout(new ImageFlash(undefined, F.partitionBytes), PROFILE_F);
		for (let sector = tree; sector < snapshots; sector++) bytes[sector * 4096 + 20] ^= 1;
		writeFileSync(flashPath(data, 1), bytes);
		const { code, error } = await runCommand(["recover", flashPath(data, 1), "--force", "--cluster-id", CLUSTER_ID]);
		assert.deepEqual([code, /SNAPSHOT_DAMAGED/.test(error)], [1, true]);
		assert.ok(bytes.equals(readFileSync(flashPath(data, 1))));
	});

	it("keeps the size of a board's partition through a recovery", async () => {
		const board = join(folder, "board.flash");
		writeFlash(board, imageOf(F));
		const control = () => readFileSync(board).subarray(FLASH_FILE_BYTES - 4096);
		const before = control();
		assert.equal((await runCommand(["recover", board, "--force", "--cluster-id", CLUSTER_ID])).code, 0);
		assert.deepEqual(control(), before);
	});

	it("formats a member that only the store can run in", async () => {
		const data = join(folder, "formatted");
		const words = ["format", "--no-key", "--id", "1", "--data", data, "--peers", "1=127.0.0.1:7000", "--profile", "F"];
		assert.match((await runCommand(words)).out, /profile F/);
		assert.deepEqual(profileOfFile(flashPath(data, 1)), F);
		const peers = [{ id: 1, address: "127.0.0.1", port: 0 }];
		const machine = new Store(M.limits);
		await assert.rejects(BalsaMember.open({ id: 1, peers, data, machine }), { code: "OTHER_PROFILE" });
	});

	for (const [formatted, started] of [
		[F, M],
		[M, F],
	])
		it(`refuses to start profile ${started.name} on a flash of profile ${formatted.name}, and writes nothing`, () => {
			const image = imageOf(formatted);
			const flash = new ImageFlash(image, image.length);
			const network = { sourceAddress: 0, sourcePort: 0, receive: () => 0, send: () => undefined };
			const others = { entropy: { random32: () => 1 }, trace: { event() {} }, gauges: { gauge: () => 0 } };
			const replica = new LsmReplica({ ...others, network, flash, clock: { milliseconds: () => 0 } }, started.limits);
			replica.turn();
			assert.equal(replica.journalStatus, GEOMETRY_DIFFERS);
			assert.equal(Buffer.compare(flash.bytes, image), 0);

			const boards = join(folder, `boards-${formatted.name}`);
			const wanted = started === F ? "F" : "M";
			assert.deepEqual([profileIn(boards, undefined), profileIn(boards, wanted)], ["M", wanted]);
			mkdirSync(join(boards, "flash"), { recursive: true });
			writeFlash(join(boards, "flash", "2.flash"), image);
			assert.equal(profileIn(boards, undefined), formatted.name);
			assert.throws(() => profileIn(boards, wanted), { code: "OTHER_PROFILE" });

			const project = { folder: boards, profile: "A" } as const;
			assert.equal(profileOfProject({ folder: join(folder, "none"), profile: "F" }, undefined), "F");
			assert.throws(() => profileOfProject(project, undefined), /but manifest.json has profile A/);
			assert.equal(profileOfProject(project, profileIn(boards, undefined)), formatted.name);
		});
});
