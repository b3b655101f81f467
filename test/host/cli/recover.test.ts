import assert from "node:assert/strict";
import {
	copyFileSync,
	existsSync,
	mkdirSync,
	readFileSync,
	rmSync,
	statSync,
	truncateSync,
	writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { Configuration, ROLE_VOTER } from "../../../core/configuration.ts";
import { ensureFlash, FLASH_FILE_BYTES } from "../../../host/emulator/flash-file.ts";
import { formattedImage } from "../../../platform/node/member/image.ts";
import { type Outcome, runCommand } from "./in-process.ts";
import { Processes } from "./processes.ts";

const recover = (...words: string[]): Promise<Outcome> => runCommand(["recover", ...words]);

describe("balsa recover: a majority is lost for good", () => {
	let cluster: Processes | undefined;
	afterEach(async () => {
		await cluster?.stop();
		cluster = undefined;
	});

	it("lets a single member serve again that has lost its hard state", async () => {
		cluster = await Processes.start(1);
		assert.equal((await runCommand(["put", "colour", "blue", ...cluster.at([1])])).code, 0);
		await cluster.end(1, "SIGKILL");
		const path = cluster.flash(1);
		writeFileSync(path, readFileSync(path).fill(0, 2 * 4096, 6 * 4096));
		assert.match((await recover(path)).out, /1 keys\n.*\n {2}HARD_STATE_DAMAGED: this is what is left/);
		const done = await recover(path, "--force", "--cluster-id", cluster.clusterId);
		assert.equal(done.code, 0, done.error);
		const [{ damage, keys, member }] = JSON.parse((await recover(path, "--json")).out).files;
		assert.deepEqual([member, keys, damage], ["1.2", 1, undefined]);
		assert.equal((await runCommand(["flash", "verify", path])).code, 0);
	});

	it("continues from the flash of one of three members, accepts writes, and grows again", async () => {
		cluster = await Processes.start(3);
		const all = cluster.at([1, 2, 3]);
		assert.equal((await runCommand(["put", "colour", "blue", ...all])).code, 0);
		const survivor = cluster.flash(2);
		const locked = await recover(survivor, "--force", "--cluster-id", cluster.clusterId);
		assert.equal(locked.code, 1);
		assert.match(locked.error, /^balsa: LOCKED: .*2\.flash is in use by a process.*: stop it first/);
		for (const id of [1, 2, 3]) await cluster.end(id, "SIGKILL");
		const old = readFileSync(survivor);
		const shown = await recover(cluster.flash(1), survivor, cluster.flash(3));
		assert.equal(shown.code, 0, shown.error);
		assert.match(shown.out, /members as it knows them: 1\.1 2\.1 3\.1/);
		assert.match(shown.out, /<- the most/);
		assert.match(shown.out, /Nothing was written\. First try to bring a majority/);
		assert.ok(old.equals(readFileSync(survivor)), "reading the survivor changes nothing");
		for (const id of [1, 3]) rmSync(cluster.flash(id));

		const untold = await runCommand(["recover", survivor, "--force"]);
		assert.equal(untold.code, 2);
		assert.match(untold.error, new RegExp(`--cluster-id ${cluster.clusterId}`));
		const wrong = await recover(survivor, "--force", "--cluster-id", "1111111111111111");
		assert.equal(wrong.code, 1);
		assert.match(wrong.error, /OTHER_CLUSTER: .*nothing was written/);
		assert.ok(old.equals(readFileSync(survivor)));

		const done = await recover(survivor, "--force", "--cluster-id", cluster.clusterId);
		assert.equal(done.code, 0, done.error);
		assert.match(
			done.out,
			/Lost may be what members of the old cluster \(1\.1 2\.1 3\.1\) acknowledged after index \d+/,
		);
		const id = /alone in the new cluster ([0-9a-f]{16})/.exec(done.out)?.[1] ?? "";
		assert.notEqual(id, cluster.clusterId);
		assert.ok(old.equals(readFileSync(`${survivor}.${cluster.clusterId}`)), "the old image is kept");

		await cluster.serve(2);
		const alone = cluster.at([2], id);
		assert.equal((await runCommand(["get", "colour", ...alone])).out, "blue\n");
		const written = await runCommand(["put", "colour", "green", ...alone]);
		assert.match(written.out, /^revision \d{10,}\n$/);
		const join = ["format", "--no-key", "--join", "--id", "1", "--data", cluster.folder, "--cluster-id", id];
		assert.equal((await runCommand(join)).code, 0);
		await cluster.serve(1);
		const added = await runCommand(["member", "add", "1", "--address", cluster.address(1), ...alone]);
		assert.equal(added.code, 0, added.error);
		assert.equal(
			(await runCommand(["get", "colour", "--follower", "--from", "1", ...cluster.at([1, 2], id)])).out,
			"green\n",
		);
		// The old image belongs to a cluster that no longer exists. The two cannot hear each other.
		assert.equal((await runCommand(["get", "colour", "--timeout", "500", ...cluster.at([1, 2])])).code, 1);
	});

	it("recovers from a board's flash, and tells the launcher that the other boards are gone", async () => {
		cluster = await Processes.start(0);
		const folder = join(cluster.folder, "flash");
		mkdirSync(folder);
		const configuration = new Configuration(3);
		for (const id of [1, 2, 3]) configuration.add(id, 1, ROLE_VOTER, 0x0a4d0000 + id, 7000);
		const [clusterHigh, clusterLow] = [0x01020304, 0x05060708];
		const path = join(folder, "3.flash");
		ensureFlash(path, () => formattedImage({ clusterHigh, clusterLow, id: 3, incarnation: 1 }, configuration));
		const identity = join(cluster.folder, "identity.json");
		writeFileSync(identity, JSON.stringify({ clusterHigh, clusterLow, members: [1, 2, 3] }));
		const done = await recover(path, "--force", "--cluster-id", "0102030405060708", "--json");
		assert.equal(done.code, 0, done.error);
		const said = done.out.split("\n").find((line) => line.startsWith("{")) ?? "";
		assert.equal(JSON.parse(said).member, "3.2");
		assert.equal(statSync(path).size, FLASH_FILE_BYTES);
		const boards = JSON.parse(readFileSync(identity, "utf8"));
		assert.deepEqual(boards.members, [1, 2, 3]);
		assert.deepEqual(boards.boards, [
			{ id: 1, incarnation: 1, isGone: true },
			{ id: 2, incarnation: 1, isGone: true },
			{ id: 3, incarnation: 2 },
		]);
		assert.equal(
			[boards.clusterHigh, boards.clusterLow].map((half: number) => half.toString(16).padStart(8, "0")).join(""),
			JSON.parse(said).cluster,
		);
	});

	it("keeps the old flash when it is interrupted, and completes when it is repeated", async () => {
		cluster = await Processes.start(0);
		const format = ["--id", "1", "--data", cluster.folder, "--peers", "1=127.0.0.1:7000"];
		await runCommand(["format", "--no-key", ...format, "--cluster-id", cluster.clusterId]);
		const path = cluster.flash(1);
		const old = readFileSync(path);
		// The state after an interruption: the old image under its backup name, and half of the new one.
		copyFileSync(path, `${path}.${cluster.clusterId}`);
		writeFileSync(`${path}.unfinished`, "half of it");
		const done = await recover(path, "--force", "--cluster-id", cluster.clusterId);
		assert.equal(done.code, 0, done.error);
		assert.ok(!old.equals(readFileSync(path)));
		assert.equal(existsSync(`${path}.unfinished`), false);
		assert.ok(old.equals(readFileSync(`${path}.${cluster.clusterId}`)));
	});

	it("refuses by name a file from which no cluster can be recovered", async () => {
		cluster = await Processes.start(0);
		const format = ["--id", "1", "--data", cluster.folder, "--join", "--cluster-id", cluster.clusterId];
		await runCommand(["format", "--no-key", ...format]);
		const path = cluster.flash(1);
		const joining = await recover(path, "--force", "--cluster-id", cluster.clusterId);
		assert.match(joining.error, /^balsa: NO_STATE: /);
		writeFileSync(join(cluster.folder, "blank"), Buffer.alloc(1024 * 1024, 0xff));
		assert.match((await recover(join(cluster.folder, "blank"), "--force")).error, /^balsa: UNFORMATTED: /);
		truncateSync(path, 5000);
		assert.match((await recover(path)).error, /^balsa: BAD_FLASH: /);
		assert.match((await recover(join(cluster.folder, "none"))).error, /^balsa: NO_FLASH: /);
		assert.equal((await recover(path, path, "--force")).code, 2);
	});
});
