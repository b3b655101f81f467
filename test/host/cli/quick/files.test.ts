/** Commands that write or read files, without a cluster: modes, owners, links, all or nothing, and limits. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import {
	chmodSync,
	chownSync,
	existsSync,
	lstatSync,
	mkdirSync,
	readdirSync,
	readFileSync,
	statSync,
	symlinkSync,
	truncateSync,
} from "node:fs";
import { backupText, readBackup } from "../../../../host/admin/backup/file.ts";
import { ensureKey } from "../../../../host/emulator/cluster-key.ts";
import { writeFlash } from "../../../../host/emulator/flash-file.ts";
import { credentialsOf } from "../../../../host/gateway/credentials.ts";
import { NodeFlash } from "../../../../platform/node/drivers/flash.ts";
import { makeSecretFile } from "../../../../platform/node/files/secret-file.ts";
import { PROFILES } from "../../../../platform/node/member/profile.ts";
import { storeOf } from "../../../../platform/node/member/restored-image.ts";
import { golden as oldGolden } from "../../../migration/old-clusters.ts";
import { useQuickTime } from "../../../quick-time.ts";
import { FIRST_RELEASE as golden, Scratch } from "../../../stored/golden.ts";
import { CLUSTER_ID, PEERS } from "../../../stored/samples.ts";
import { runCommand } from "../in-process.ts";

const KEY = ["--secret-file", golden.path("second.key")];
const THREE = "1=127.0.0.1:7001,2=127.0.0.1:7002,3=127.0.0.1:7003";
const NOBODY = ["--cluster", "1=127.0.0.1:9", "--cluster-id", CLUSTER_ID];
const SERVICE = 4321;

describe("the files of commands", () => {
	useQuickTime();
	const scratch = new Scratch();
	const path = (name: string) => scratch.path(name);
	const modeOf = (name: string) => (statSync(path(name)).mode & 0o777).toString(8);
	const namesIn = (name: string) => readdirSync(path(name), { recursive: true, encoding: "utf8" }).sort();
	const format = (data: string) => [
		"format",
		"--id",
		"1",
		"--peers",
		PEERS,
		"--cluster-id",
		CLUSTER_ID,
		"--data",
		path(data),
		...KEY,
	];
	const restore = (data: string, backup = golden.path("rotated.balsa")) => [
		"restore",
		backup,
		"--peers",
		THREE,
		"--data",
		path(data),
		...KEY,
	];
	const recover = (name: string) => ["recover", path(name), "--force", "--cluster-id", CLUSTER_ID];
	const done = async (...words: string[]) => {
		const { code, error } = await runCommand(words);
		assert.equal(code, 0, error);
	};
	const refused = async (pattern: RegExp, ...words: string[]) => {
		const { code, error } = await runCommand(words);
		assert.match(error, pattern, words.join(" "));
		assert.equal(code, 1);
	};

	/** Makes files in the folder `all`, in each way that needs no cluster. @returns their names, and their folders' */
	async function makeAll(): Promise<string[]> {
		await done(...format("all/formatted/deep"));
		await done(...recover("all/formatted/deep/1.flash"));
		await done(...restore("all/restored"));
		const old = scratch.write("old.flash", oldGolden("witness/1.flash"));
		await done("migrate", old, "--accept-loss", "--profile", "F", "--data", path("all/migrated"));
		await done("provision", path("all/restored/1.flash"), "--secret-file", path("all/new.key"));
		ensureKey(path("all/boards"), true);
		writeFlash(path("all/boards/1.flash"), new Uint8Array(1));
		const names = namesIn("all").map((name) => `all/${name}`);
		assert.ok(names.length >= 14, names.join());
		return names;
	}

	it("are for their owner alone, whatever the umask", async () => {
		const umask = process.umask(0);
		const names = await makeAll().finally(() => process.umask(umask));
		for (const name of ["all", ...names])
			assert.equal(modeOf(name), statSync(path(name)).isFile() ? "600" : "700", name);
	});

	it("belong to a service if root makes them in its folder, and keep their owner when root replaces them (needs root)", async function () {
		if (process.geteuid?.() !== 0) this.skip();
		const ownerOf = (name: string) => [statSync(path(name)).uid, statSync(path(name)).gid];
		mkdirSync(path("all"));
		chownSync(path("all"), SERVICE, SERVICE + 1);
		for (const name of await makeAll()) assert.deepEqual(ownerOf(name), [SERVICE, SERVICE + 1], name);
		chownSync(path("all/restored/1.flash"), 7, 8);
		await done(...format("all/restored"), "--force");
		assert.deepEqual(ownerOf("all/restored/1.flash"), [7, 8]);
		// A folder that all users share is no service's.
		chmodSync(path("all"), 0o1777);
		makeSecretFile(path("all/shared.key"), 1);
		assert.equal(ownerOf("all/shared.key")[0], 0);
	});

	it("keep their mode when they are replaced, and a link to them stays a link", async () => {
		mkdirSync(path("data"));
		mkdirSync(path("disk"));
		symlinkSync("../disk/flash", path("data/1.flash"));
		await done(...format("data"));
		chmodSync(path("disk/flash"), 0o640);
		for (const words of [recover("data/1.flash"), [...format("data"), "--force"], [...restore("data"), "--force"]]) {
			const before = readFileSync(path("disk/flash"));
			await done(...words);
			assert.ok(lstatSync(path("data/1.flash")).isSymbolicLink());
			assert.ok(!before.equals(readFileSync(path("disk/flash"))));
			assert.equal(modeOf("disk/flash"), "640");
		}
	});

	it("keep the mode of an empty folder that a migration replaces", async () => {
		mkdirSync(path("new"));
		chmodSync(path("new"), 0o750);
		const old = scratch.write("old.flash", oldGolden("witness/1.flash"));
		await done("migrate", old, "--accept-loss", "--profile", "F", "--data", path("new"));
		assert.equal(modeOf("new"), "750");
	});

	it("are all as before when a restore is refused for one of them", async () => {
		await done(...format("data"));
		const before = readFileSync(path("data/1.flash"));
		const assertAsBefore = (...names: string[]) => {
			assert.deepEqual(namesIn("data"), ["1.flash", ...names]);
			assert.ok(before.equals(readFileSync(path("data/1.flash"))));
		};
		NodeFlash.create(path("data/3.flash"));
		const running = new NodeFlash(path("data/3.flash"));
		await refused(/LOCKED: .*3\.flash/, ...restore("data"), "--force").finally(() => running.close());
		assertAsBefore("3.flash");
		await refused(/FORMATTED: .*3\.flash/, ...restore("data"), "--peers", "2=127.0.0.1:7002,3=127.0.0.1:7003");
		assertAsBefore("3.flash");
		mkdirSync(path("data/2.flash"));
		await refused(/NOT_A_FILE: .*2\.flash/, ...restore("data"), "--force");
		assertAsBefore("2.flash", "3.flash");
	});

	it("are no folder and in no missing one, which a backup says before it asks a member", async () => {
		await refused(/NOT_A_FILE/, "backup", scratch.folder, ...NOBODY);
		await refused(/NO_FOLDER/, "backup", path("missing/cluster.balsa"), ...NOBODY);
		assert.equal(existsSync(`${scratch.folder}.partial`), false);
	});

	it("are refused past their limit, also if they have no end", async () => {
		const huge = scratch.write("1.flash", "");
		truncateSync(huge, 400_000_000);
		for (const file of [huge, "/dev/zero"]) {
			await refused(/TOO_LARGE: .* a key file/, "get", "colour", ...NOBODY, "--secret-file", file);
			await refused(/TOO_LARGE: .* a key file/, ...format("new"), "--secret-file", file);
			await refused(/TOO_LARGE: .* a backup/, "backup", "verify", file);
			await refused(/TOO_LARGE: .* a backup/, ...restore("new", file));
			await refused(/TOO_LARGE: .* a firmware/, "update", file, ...NOBODY, ...KEY);
			await refused(/NO_FLASH/, "migrate", file, "--data", path("new"));
			assert.throws(() => credentialsOf({ certFile: file, keyFile: file }), { code: "TOO_LARGE" });
			for (const words of [["flash", "inspect"], ["flash", "verify"], ["recover"]])
				await refused(file === huge ? /TOO_LARGE: .* a flash/ : /NO_FLASH: .* is not a file/, ...words, file);
		}
		assert.deepEqual(namesIn(""), ["1.flash"]);
	});

	it("are refused as a flash if they are a pipe that nobody writes to", async () => {
		execFileSync("mkfifo", [path("1.flash")]);
		await refused(/NO_FLASH: .* is not a file/, "flash", "inspect", path("1.flash"));
		await refused(/ESPIPE/, "provision", path("1.flash"), ...KEY);
	});

	it("are not loaded if a backup has more keys than any profile", async () => {
		const backup = readBackup(golden.bytes("rotated.balsa"), "");
		const pairs = Array.from({ length: 10_001 }, (_, at) => ({ ...backup.pairs[0], key: Buffer.from(`${1e6 + at}`) }));
		const many = scratch.write("many.balsa", backupText({ ...backup, pairs }));
		await refused(/NO_SPACE: .* no other profile/, ...restore("new", many));
		const unread = pairs.map((pair) => Object.defineProperty({ ...pair }, "value", { get: assert.fail }));
		for (const profile of PROFILES) assert.equal(storeOf({ ...backup, pairs: unread }, profile), undefined);
	});
});
