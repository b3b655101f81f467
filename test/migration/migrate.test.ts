/** `balsa migrate` on the clusters that commit de8e51d wrote, and what other commands say about their files. */
import assert from "node:assert/strict";
import {
	copyFileSync,
	existsSync,
	mkdirSync,
	mkdtempSync,
	readdirSync,
	readFileSync,
	rmSync,
	statSync,
	writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { crc32c } from "../../core/bytes.ts";
import { waitFor } from "../../host/emulator/expect.ts";
import { profileIn } from "../../host/launcher/cluster-profile.ts";
import { BalsaClient } from "../../platform/node/client/client.ts";
import { parseClusterId } from "../../platform/node/drivers/cluster-id.ts";
import { makeSecretFile, readSecretFile } from "../../platform/node/files/secret-file.ts";
import { BalsaMember } from "../../platform/node/member/member.ts";
import { freePorts } from "../../scripts/harness/ports.ts";
import { runCommand } from "../host/cli/in-process.ts";
import { answersOf, assertGoesOn, golden, type OldCluster, unpack } from "./old-clusters.ts";

describe("balsa migrate", () => {
	let folder: string;
	let data: string;
	const endings: (() => void)[] = [];
	beforeEach(() => {
		folder = mkdtempSync(join(tmpdir(), "balsa-migrate-"));
		data = join(folder, "new");
	});
	afterEach(() => {
		for (const end of endings.splice(0)) end();
		rmSync(folder, { recursive: true });
	});

	const old = (cluster: OldCluster) => unpack(cluster, join(folder, cluster));
	const files = (from: string, ...ids: number[]) => ids.map((id) => join(from, `${id}.flash`));

	async function migrate(...words: string[]) {
		const outcome = await runCommand(["migrate", ...words, "--data", data]);
		assert.equal(outcome.code, 0, outcome.error);
		return outcome;
	}

	async function assertRefused(pattern: RegExp, ...words: string[]): Promise<void> {
		const before = readdirSync(folder);
		const { code, error } = await runCommand(["migrate", ...words, "--data", data]);
		assert.match(error, pattern);
		assert.deepEqual([code, readdirSync(folder)], [1, before]);
	}

	/** Runs all members, and lets them prove that they have one state. @param out what the migration printed */
	async function assertServes(cluster: OldCluster, out: string, secretFile?: string): Promise<void> {
		const ids = answersOf(cluster).members.members.map(({ id }) => id);
		const peers = (await freePorts(ids.length)).map((port, at) => ({ id: ids[at], address: "127.0.0.1", port }));
		for (const id of ids) {
			const member = await BalsaMember.open({ id, peers, data });
			endings.push(() => member.close());
		}
		const identity = parseClusterId(/of cluster (\w+)/.exec(out)?.[1] ?? "");
		assert.ok(identity !== undefined, out);
		const key = secretFile === undefined ? {} : { key: readSecretFile(secretFile) };
		const client = await BalsaClient.open({ ...identity, ...key, members: peers, timeoutMs: 60_000 });
		endings.push(() => client.destroy());
		await assertGoesOn(client, cluster);
		const answers = await waitFor(
			"one index on all members",
			60_000,
			() => client.statuses(),
			(all) => new Set(all.map(({ status }) => status?.["appliedIndex"])).size === 1,
			JSON.stringify,
		);
		const keepers = answers.filter(({ status }) => status?.["witness"] === 0);
		assert.equal(new Set(keepers.map(({ status }) => status?.["stateHash"])).size, 1);
		assert.ok(answers.every(({ status }) => status?.["snapshotsInstalled"] === 0));
	}

	it("carries three full members over to profile L, and leaves their files as they were", async () => {
		const from = old("three");
		const { out } = await migrate(from);
		assert.match(out, /members 1 3 4 of cluster 8f0c9a3b5d17e642, revision 2434, 320 keys.*\n.*profile L/);
		assert.deepEqual(readdirSync(data), ["1.flash", "3.flash", "4.flash"]);
		await assertServes("three", out);
		for (const name of readdirSync(from)) assert.ok(readFileSync(join(from, name)).equals(golden(`three/${name}`)));
		await assertRefused(/EXISTS: .* members that have run/, from);
	});

	it("carries a witness and a learner over to profile F with a key, from a voter and the witness", async () => {
		const key = join(folder, "cluster.key");
		makeSecretFile(key, 1);
		const { out } = await migrate(...files(old("witness"), 3, 1), "--profile", "F", "--secret-file", key);
		await assertServes("witness", out, key);
	});

	it("takes the newer log of a bare majority, and goes on without a damaged file", async () => {
		const from = old("three");
		writeFileSync(join(from, "1.flash"), golden("three/1.flash").subarray(0, 5000));
		const { error, out } = await migrate(from);
		assert.match(error, /1\.flash: it was cut short/);
		assert.match(out, /revision 2434, 320 keys, from .*4\.flash/);
	});

	it("refuses too few files, unless the loss is accepted", async () => {
		const few = files(old("three"), 2, 3);
		await assertRefused(/TOO_FEW_FILES: .* members 1\.1, 4\.1\. .*--accept-loss takes what .*3\.flash has/, ...few);
		const { error, out } = await migrate(...few, "--accept-loss", "--profile", "L");
		assert.match(error, /after index 2235 is lost/);
		assert.match(out, /revision 100000\d{4},/);
	});

	it("says which profile has room", async () => {
		const from = old("three");
		for (const profile of ["M", "F"])
			await assertRefused(/NO_SPACE: 320 keys .* Give --profile L \(/, from, "--profile", profile);
		await assertRefused(/Give --profile L .* or --profile F/, old("witness"), "--profile", "M");
	});

	it("refuses files that are missing, of another cluster, given twice, without a state, or today's", async () => {
		const [three, witness] = [old("three"), old("witness")];
		copyFileSync(join(three, "1.flash"), join(folder, "copy.bin"));
		await runCommand(["format", "--no-key", "--id=9", "--join", "--cluster-id", "8f0c9a3b5d17e642", "--data", folder]);
		mkdirSync(join(folder, "empty"));
		await assertRefused(/NO_FLASH: .*7\.flash does not exist/, ...files(three, 1, 4, 7));
		await assertRefused(/NO_FLASH: .*empty has no/, join(folder, "empty"));
		await assertRefused(/OTHER_CLUSTER/, three, ...files(witness, 5));
		await assertRefused(/GIVEN_TWICE: .* member 1\.1/, ...files(three, 1), join(folder, "copy.bin"));
		await assertRefused(/NO_STATE/, ...files(witness, 3, 5), "--accept-loss");
		await assertRefused(/NOT_OLD: .*9\.flash has format 3/, three, ...files(folder, 9));
		data = three;
		await assertRefused(/EXISTS/, three);
	});

	it("refuses the file of a member that runs, but not the lock of one that was killed", async () => {
		const from = old("three");
		const stat = existsSync("/proc/self/stat") ? readFileSync("/proc/self/stat", "latin1") : undefined;
		const start = stat?.split(") ")[1].split(" ")[19] ?? "0";
		writeFileSync(join(from, "3.flash.lock"), `${process.pid} ${start}\n`);
		await assertRefused(new RegExp(`LOCKED: .*3\\.flash is in use by process ${process.pid}`), from);
		writeFileSync(join(from, "3.flash.lock"), `${process.pid} 1${start}\n`);
		await migrate(from);
	});

	it("makes a folder for `npm start`, which refuses the old one", async () => {
		const from = old("boards");
		assert.throws(
			() => profileIn(from, undefined),
			/UNKNOWN_FORMAT: .* nothing was written.*balsa migrate .*-old --data/,
		);
		const key = join(folder, "a.key");
		makeSecretFile(key, 1);
		await migrate(from, "--secret-file", key);
		assert.equal(profileIn(data, undefined), "M");
		assert.deepEqual(
			JSON.parse(readFileSync(join(data, "identity.json"), "utf8")),
			JSON.parse(`${golden("boards/identity.json")}`),
		);
		assert.deepEqual(readSecretFile(join(data, "cluster.key")), readSecretFile(key));
		assert.equal(statSync(join(data, "cluster.key")).mode & 0o077, 0);
	});

	describe("is what other commands advise", () => {
		async function assertAdvice(flash: Buffer, advice: RegExp): Promise<void> {
			const path = join(folder, "1.flash");
			writeFileSync(path, flash);
			const [port] = await freePorts(1);
			const serve = ["serve", "--id", "1", "--data", folder, "--peers", `1=127.0.0.1:${port}`];
			const lines = [
				["flash", "inspect"],
				["flash", "verify"],
				["recover"],
				["recover", "--json"],
				["recover", "--force"],
			];
			const provision = ["provision", "--secret-file", join(folder, "cluster.key")];
			for (const words of [serve, ...[...lines, provision].map((line) => [...line, path])]) {
				const { error, out } = await runCommand(words);
				assert.match(out + error, advice, words.join(" "));
				assert.doesNotMatch(out + error, /\bformat (it|a|the)\b|balsa format/, words.join(" "));
			}
			assert.ok(readFileSync(path).equals(flash));
		}

		it("for an old flash, even with a damaged superblock", async () => {
			await assertAdvice(golden("three/1.flash"), /UNKNOWN_FORMAT.*`balsa migrate`/);
			await assertAdvice(golden("three/1.flash").fill(0, 0, 16), /UNKNOWN_FORMAT.*`balsa migrate`/);
		});

		it("but not for a newer one", async () => {
			const flash = golden("three/1.flash");
			for (const at of [0, 4096]) {
				flash[at + 4] = 99;
				flash.writeUInt32LE(crc32c(0, flash, at, 60), at + 60);
			}
			await assertAdvice(flash, /UNKNOWN_FORMAT.*a newer Balsa/);
		});
	});
});
