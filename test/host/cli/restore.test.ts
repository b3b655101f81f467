/** What a restored or recovered cluster keeps of the old one, and what never returns. */
import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { readSecrets } from "../../../core/journal/secret.ts";
import { STAYS_DOWN } from "../../../core/journal/superblock.ts";
import { BASE_LEVEL } from "../../../core/level.ts";
import { openSurvivor } from "../../../core/replica/recover.ts";
import { type Backup, backupText, readBackup, readBackupFile } from "../../../host/admin/backup/file.ts";
import { isUser } from "../../../host/admin/backup/users.ts";
import { imagesOfBackup } from "../../../host/launcher/restore.ts";
import { readSecretFile } from "../../../platform/node/files/secret-file.ts";
import { ImageFlash } from "../../../platform/node/member/image.ts";
import { profileNamed, profileOf } from "../../../platform/node/member/profile.ts";
import { survivorOf } from "../../../platform/node/member/tree-image.ts";
import { useQuickTime } from "../../quick-time.ts";
import { FIRST_RELEASE as golden, Scratch } from "../../stored/golden.ts";
import { CLUSTER_ID, PEERS } from "../../stored/samples.ts";
import { withVariables } from "../connect/variables.ts";
import { HostCluster } from "./host-cluster.ts";
import { type Outcome, runCommand } from "./in-process.ts";

const KEY = golden.path("second.key");
/** Of a cluster of profile A with a key, a user, a lease, a preferred leader and reads under a lease. */
const WITH_SETTINGS = join(import.meta.dirname, "../../stored/backups/settings.balsa");

const withVariable = (secretFile: string, words: readonly string[]) =>
	withVariables({ BALSA_SECRET_FILE: secretFile }, () => runCommand(words));

describe("a new cluster from old data", () => {
	useQuickTime();
	const scratch = new Scratch();
	const restore = (backup: string) => ["restore", backup, "--peers", PEERS, "--data", scratch.folder, "--force"];
	const recover = () => ["recover", scratch.path("1.flash"), "--force", "--cluster-id", CLUSTER_ID];
	const format = () => [
		"format",
		"--id",
		"1",
		"--peers",
		PEERS,
		"--cluster-id",
		CLUSTER_ID,
		"--data",
		scratch.folder,
		"--force",
	];

	/** @returns what the flash holds that the command has made */
	function made({ code, error }: Outcome) {
		assert.equal(code, 0, error);
		const bytes = readFileSync(scratch.path("1.flash"));
		const [flash, profile] = [new ImageFlash(bytes, bytes.length), profileOf(bytes)];
		const journal = openSurvivor(flash, profile.limits);
		const survivor = typeof journal === "number" ? journal : survivorOf(journal, profile.limits);
		assert.ok(typeof survivor !== "number");
		return { error, profile: profile.name, secrets: readSecrets(flash), survivor };
	}

	/** @returns the path of a backup with the settings, whose date is so many days before now */
	function takenAgo(days: number): string {
		const taken = new Date(Date.now() - days * 86_400_000).toISOString();
		return scratch.write("dated.balsa", backupText({ ...readBackupFile(WITH_SETTINGS), taken }));
	}

	it("refuses a clock that is before the backup's date, unless that date is said to be wrong", async () => {
		const backup = takenAgo(-30);
		const { code, error } = await withVariable(KEY, restore(backup));
		assert.match(`${code} ${error}`, /^1 balsa: BAD_CLOCK: .* before the backup's date.* --wrong-date/);
		assert.equal(existsSync(scratch.path("1.flash")), false);
		assert.equal(made(await withVariable(KEY, [...restore(backup), "--wrong-date"])).error, "");
		const ofBoards = (isWrongDate: boolean) =>
			imagesOfBackup(backup, scratch.path("boards"), profileNamed("A"), () => {}, isWrongDate);
		assert.throws(() => ofBoards(false), { code: "BAD_CLOCK" });
		assert.doesNotThrow(() => ofBoards(true));
	});

	it("warns if the clock is far after the backup's date", async () => {
		const expected = {
			30: /^$/,
			400: /warning: .* a year after/,
		};
		for (const [days, warning] of Object.entries(expected)) {
			const backup = takenAgo(Number(days));
			assert.match(made(await withVariable(KEY, restore(backup))).error, warning);
			let ofBoards = "";
			imagesOfBackup(backup, scratch.path("boards"), profileNamed("A"), (text) => {
				if (text.includes("warning")) ofBoards += text;
			});
			assert.match(ofBoards, warning);
		}
	});

	it("keeps key, profile, timeouts, priorities and users, and begins at the base level", async () => {
		const { error, profile, secrets, survivor } = made(await withVariable(KEY, restore(takenAgo(0))));
		const { leaseMs, level, priorities } = survivor.configuration;
		assert.deepEqual([error, profile, secrets], ["", "A", [readSecretFile(KEY)]]);
		assert.deepEqual([level, leaseMs, priorities[0], survivor.store.keys.count], [BASE_LEVEL, 500, 3, 3]);
		const { out } = await runCommand(["backup", "verify", WITH_SETTINGS]);
		assert.match(out, /profile A, with a key, revision 3, 2 keys, 1 lease, 1 user\n/);
	});

	it("loses its key or its profile only when it is told so", async () => {
		for (const backup of [WITH_SETTINGS, golden.path("rotated.balsa")]) {
			const { code, error } = await runCommand(restore(backup));
			assert.match(error, /NO_KEY: .* --secret-file.* --no-key/);
			assert.deepEqual([code, existsSync(scratch.path("1.flash"))], [1, false]);
		}
		const told = [...restore(WITH_SETTINGS), "--no-key", "--profile", "M", "--wrong-date"];
		const { profile, secrets } = made(await withVariable(KEY, told));
		assert.deepEqual([profile, secrets], ["M", []]);
		assert.equal((await runCommand([...told, "--secret-file", KEY])).code, 2);
	});

	it("names what a backup of the first release does not say, and an unknown profile", async () => {
		const old = { ...readBackup(golden.bytes("rotated.balsa"), ""), taken: new Date().toISOString() };
		const changed = (change: Partial<Backup>) => restore(scratch.write("backup", backupText({ ...old, ...change })));
		const withoutUsers = changed({ pairs: old.pairs.filter((pair) => !isUser(pair)) });
		assert.match((await runCommand(withoutUsers)).error, /NO_KEY: .* may be of a cluster with a key/);
		assert.match(made(await runCommand([...withoutUsers, "--no-key"])).error, /the profile of its cluster/);
		assert.match((await runCommand(changed({ profile: "X" }))).error, /OTHER_PROFILE: .* take a newer Balsa/);
	});

	it("takes the key of the variable when it is formatted or recovered, and else keeps what its flash has", async () => {
		const keyed = [readSecretFile(KEY)];
		assert.deepEqual(made(await withVariable(KEY, [...format(), "--stays-down"])).secrets, keyed);
		const { secrets, survivor } = made(await withVariable(golden.path("door-second.key"), recover()));
		assert.deepEqual([secrets, survivor.journal.superblock.flags], [keyed, STAYS_DOWN]);
		await runCommand([...format(), "--no-key", "--cluster-id", "0000000000000001"]);
		const changed = made(await withVariable(KEY, [...recover(), "--cluster-id", "0000000000000001"]));
		assert.deepEqual(changed.secrets, keyed);
		assert.match(changed.error, /the old flash has no key, and the new one has the key of/);
	});

	it("passes over a variable that names no key of a cluster, and says so", async () => {
		const keyless = scratch.write("keyless", backupText({ ...readBackupFile(WITH_SETTINGS), hasKey: false }));
		for (const file of [golden.path("door-second.key"), scratch.path("missing.key")]) {
			assert.match((await withVariable(file, format())).error, /is not used.*\n.*NO_KEY: a member needs/);
			assert.deepEqual(made(await withVariable(file, [...format(), "--no-key"])).secrets, []);
			for (const words of [recover(), restore(keyless)]) {
				const { error, secrets } = made(await withVariable(file, words));
				assert.deepEqual(secrets, []);
				assert.match(error, /warning: BALSA_SECRET_FILE is not used/);
			}
			assert.match((await withVariable(file, restore(WITH_SETTINGS))).error, /NO_KEY: .* is of a cluster with a key/);
			assert.equal((await runCommand([...format(), "--secret-file", file])).code, 1);
		}
	});

	it("begins above each earlier one: of the same backup, of a newer one, and of the same flash", async () => {
		const backup = readBackupFile(WITH_SETTINGS);
		let last = backup.revision;
		const assertHigher = async (words: readonly string[]) => {
			const { lastIndex, store } = made(await withVariable(KEY, words)).survivor;
			assert.ok(store.revision > last && lastIndex === store.revision, `${store.revision} after ${last}`);
			// The cluster writes meanwhile.
			last = store.revision + 2;
		};
		await assertHigher(restore(WITH_SETTINGS));
		await assertHigher(restore(WITH_SETTINGS));
		const newer = scratch.write("newer", backupText({ ...backup, revision: last }));
		for (const path of [newer, newer, WITH_SETTINGS]) await assertHigher(restore(path));
		for (let time = 0; time < 2; time++) {
			scratch.write("1.flash", golden.bytes("rotated.flash.gz"));
			await assertHigher(recover());
		}
	});

	it("has the same settings and users in its own backup, also with the key of a reader", async () => {
		using cluster = await HostCluster.restore(takenAgo(0), 1, "--secret-file", KEY);
		const path = scratch.path("again.balsa");
		const backUp = async (key: string) => {
			await cluster.done("backup", path, "--secret-file", key);
			return readBackupFile(path);
		};
		const kept = ({ configuration, hasKey, leases, pairs, priorities, profile }: Backup) => [
			configuration,
			hasKey,
			leases,
			pairs,
			priorities,
			profile,
		];
		const old = readBackupFile(WITH_SETTINGS);
		const raised = { ...old, configuration: { ...old.configuration, level: BASE_LEVEL } };
		assert.deepEqual(kept(await backUp(KEY)), kept(raised));
		await cluster.balsa("user", "add", "reader", scratch.path("reader.key"), "--secret-file", KEY);
		assert.equal((await backUp(scratch.path("reader.key"))).pairs.filter(isUser).length, 2);
	});
});
