/** `balsa backup` and `balsa restore`: of a cluster under load, into clusters of other sizes. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import {
	chmodSync,
	existsSync,
	lstatSync,
	readdirSync,
	readFileSync,
	statSync,
	symlinkSync,
	writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { DONE } from "../../../core/reasons.ts";
import { RECOVERY_STEP } from "../../../core/replica/recover.ts";
import { backupText, fieldsOf, readBackup } from "../../../host/admin/backup/file.ts";
import { Progress } from "../../../host/admin/backup/progress.ts";
import { takeBackup } from "../../../host/admin/backup/state.ts";
import { ROOT } from "../../../host/paths.ts";
import { BalsaClient } from "../../../platform/node/client/client.ts";
import { useQuickTime } from "../../quick-time.ts";
import { CLUSTER_ID, HostCluster } from "./host-cluster.ts";
import { runCommand } from "./in-process.ts";

const WRITERS = 4;

describe("balsa backup and restore", () => {
	useQuickTime();
	const cluster = HostCluster.ofSuite(3);
	let path: string;
	before(() => {
		path = join(cluster.folder, "cluster.balsa");
	});

	it("saves keys, values that are no text, and leases with their keys", async () => {
		await cluster.done("put", "colour", "blue");
		await cluster.done("put", "colour", "green");
		await cluster.done("put", "--hex", "00ff", "8081");
		const { lease } = JSON.parse(await cluster.done("lease", "grant", "600", "--json"));
		await cluster.done("put", "lamp", "on", "--lease", `${lease}`);
		assert.equal(await cluster.done("backup", path), `${path}: revision 4, 3 keys, 1 lease\n`);
		const { out } = await runCommand(["backup", "verify", path]);
		assert.match(out, new RegExp(`: whole; cluster ${CLUSTER_ID} at \\d{4}-.*, revision 4, 3 keys, 1 lease\n$`));
	});

	it("notes the settings, makes a file for its owner alone, and keeps the mode of an old one behind a link", async () => {
		const { hasKey, profile } = readBackup(readFileSync(path), path);
		assert.deepEqual([hasKey, profile, statSync(path).mode & 0o777], [false, "M", 0o600]);
		const link = join(cluster.folder, "latest.balsa");
		symlinkSync("cluster.balsa", link);
		writeFileSync(path, "");
		chmodSync(path, 0o640);
		await cluster.done("backup", link);
		assert.deepEqual([lstatSync(link).isSymbolicLink(), statSync(path).mode & 0o777], [true, 0o640]);
		assert.equal(readBackup(readFileSync(path), path).revision, 4);
	});

	it("replaces no file of another kind", async () => {
		const [key, text] = [join(cluster.folder, "own.key"), `${"ab".repeat(32)}\n`];
		writeFileSync(key, text);
		const { code, error } = await cluster.balsa("backup", key);
		assert.match(`${code} ${error}`, /^[12] .*EXISTS: .*own.key is no backup/);
		assert.deepEqual([readFileSync(key, "utf8"), existsSync(`${key}.partial`)], [text, false]);
	});

	it("keeps a copy of another cluster's backup and of each damaged one, but none of its own", async () => {
		const nightly = join(cluster.folder, "nightly");
		const own = readFileSync(path);
		const lost = Buffer.from(backupText({ ...readBackup(own, path), cluster: "00000000000000aa" }));
		const reborn = Buffer.from(backupText({ ...readBackup(own, path), revision: 900 }));
		const earlier = [lost, reborn, own.subarray(0, 300), own.subarray(20), own];
		for (const bytes of earlier) {
			writeFileSync(nightly, bytes);
			await cluster.done("backup", nightly);
			assert.equal(readBackup(readFileSync(nightly), nightly).cluster, CLUSTER_ID);
		}
		const kept = ["nightly.00000000000000aa", `nightly.${CLUSTER_ID}`, "nightly.unreadable", "nightly.unreadable-2"];
		assert.deepEqual(
			readdirSync(cluster.folder)
				.filter((name) => name.startsWith("nightly."))
				.sort(),
			kept,
		);
		assert.deepEqual(
			kept.map((name) => readFileSync(join(cluster.folder, name))),
			earlier.slice(0, 4),
		);
	});

	it("writes only the backup to the standard output, and reads it from the standard input", async () => {
		const input = await cluster.done("backup", "-");
		const words = [join(ROOT, "host/cli/balsa.mjs"), "backup", "verify", "-"];
		assert.match(execFileSync(process.execPath, words, { input, encoding: "utf8" }), /^-: whole; .* 3 keys, 1 lease/);
	});

	for (const size of [3, 7])
		it(`restores them into ${size} members, under a new id and with higher revisions`, async () => {
			using restored = await HostCluster.restore(path, size);
			assert.equal(await restored.done("range", "--json"), await cluster.done("range", "--json"));
			const { revision } = JSON.parse(await restored.done("put", "colour", "red", "--json"));
			assert.ok(revision > 4 + RECOVERY_STEP);
			const [lease] = (await restored.done("lease", "list", "--json")).trim().split("\n");
			assert.match(lease, /600/);
			// A client that watched the old cluster is told that it has missed something.
			const old = await restored.balsa("watch", "colour", "--rev", "5");
			assert.match(old.error, /COMPACTED/);
			assert.equal((await restored.balsa("member", "list")).out.match(/voter/g)?.length, size);
		});

	it("restores them into a cluster with a key, which then answers only with it", async () => {
		const secret = join(cluster.folder, "cluster.key");
		writeFileSync(secret, "5a".repeat(32), { mode: 0o600 });
		using restored = await HostCluster.restore(path, 1, "--secret-file", secret);
		assert.equal((await restored.balsa("get", "colour", "--timeout", "500")).code, 1);
		assert.equal(await restored.done("get", "colour", "--secret-file", secret), "green\n");
	});

	it("refuses a file that is cut or damaged at any byte, and names the place", () => {
		const bytes = readFileSync(path);
		const lines = bytes.toString().split("\n");
		for (let at = 0; at < bytes.length; at++) {
			const readCut = () => readBackup(bytes.subarray(0, at), "file");
			// Only spaces and a line end follow the last brace.
			if (at > bytes.lastIndexOf("}")) assert.deepEqual(readCut(), readBackup(bytes, "file"));
			else assert.throws(readCut, /^Refusal: (NO_BACKUP|DAMAGED|CUT_SHORT): file/);
			const damaged = Buffer.from(bytes);
			damaged[at] ^= 1 << (at % 8);
			assert.throws(() => readBackup(damaged, "file"), /^Refusal: (NO_BACKUP|DAMAGED|CUT_SHORT): file/);
		}
		const start = lines.slice(0, 2).join("\n").length + 1;
		const damaged = Buffer.from(bytes);
		damaged[start + 20] ^= 1;
		assert.throws(
			() => readBackup(damaged, "file"),
			new RegExp(`DAMAGED: file: line 3, which begins at byte ${start},`),
		);
		const exchanged = [lines[0], lines[2], lines[1], ...lines.slice(3)].join("\n");
		assert.throws(() => readBackup(Buffer.from(exchanged), "file"), /DAMAGED: file: line 2/);
	});

	it("does not restore into a profile that is too small, nor over an existing node", async () => {
		const big = join(cluster.folder, "big.balsa");
		using many = await HostCluster.restore(path, 1, "--profile", "L");
		const client = await many.client();
		for (let key = 0; key < 300; key++) assert.equal((await client.put(`key${key}`, "")).reason, DONE);
		await many.done("backup", big);
		const restore = ["restore", "--peers", "9=127.0.0.1:7000", "--data", cluster.folder];
		assert.equal(readBackup(readFileSync(big), big).profile, "L");
		assert.match((await runCommand([...restore, big, "--profile", "M"])).error, /NO_SPACE: .*--profile L/);
		assert.equal((await runCommand([...restore, path])).code, 0);
		assert.match((await runCommand([...restore, path])).error, /FORMATTED: .*9\.flash exists already/);
	});

	it("is of one revision while others write", async () => {
		const clients = await Promise.all(Array.from({ length: WRITERS }, () => cluster.client()));
		// More than a datagram holds.
		for (let key = 0; key < 25; key++) await clients[0].put(`key${key}`, "x".repeat(500));
		let isOver = false;
		let writes = 0;
		// Each writer gives its keys the same value in one transaction, so a torn backup shows two values.
		const writers = clients.map(async (client, writer) => {
			for (let value = 0; !isOver; value++) {
				const puts = ["a", "m", "z"].map(
					(place) => ({ kind: "put", key: `${place}${writer}`, value: `${value}`.padStart(20, "0") }) as const,
				);
				assert.equal((await client.transact([], puts)).reason, DONE);
				writes++;
			}
		});
		for (let time = 0; time < 3 || writes < 100; time++) {
			await cluster.done("backup", path);
			const { pairs } = readBackup(readFileSync(path), path);
			const textOf = (key: string) => pairs.find((pair) => Buffer.from(pair.key).toString() === key)?.value.toString();
			for (let writer = 0; writer < WRITERS; writer++) {
				const values = ["a", "m", "z"].map((place) => textOf(`${place}${writer}`));
				assert.deepEqual(values, [values[0], values[0], values[0]]);
			}
		}
		isOver = true;
		await Promise.all(writers);
	});

	/** Runs a backup whose connection breaks after two pages. @returns what it leaves */
	async function interrupted(client: BalsaClient): Promise<Buffer> {
		let pages = 0;
		const { rangePage } = BalsaClient.prototype;
		client.rangePage = (...words) => (++pages > 2 ? assert.fail("broken") : rangePage.apply(client, words));
		const backUp = (progress: Progress) => takeBackup(client, progress, 10_000);
		await assert.rejects(Progress.inFile(`${path}.partial`, CLUSTER_ID, backUp), /broken/);
		assert.equal(statSync(`${path}.partial`).mode & 0o777, 0o600);
		return readFileSync(`${path}.partial`);
	}

	async function expectCurrent(client: BalsaClient): Promise<void> {
		const { pairs, revision } = await client.range("", "");
		const backup = readBackup(readFileSync(path), path);
		assert.deepEqual([backup.revision, backup.pairs.map(fieldsOf)], [revision, pairs.map(fieldsOf)]);
		assert.equal(existsSync(`${path}.partial`), false);
	}

	it("continues from any part of what an interrupted backup left, with the changes since then", async () => {
		const client = await cluster.client();
		const left = await interrupted(client);
		assert.match((await runCommand(["backup", "verify", `${path}.partial`])).error, /NO_BACKUP: .* interrupted/);
		await client.put("a0", "changed");
		await client.put("a00", "new");
		await client.delete("colour");
		// Only whole lines count, with or without their line end, so these are all kinds of cuts.
		const ends = [...left.keys()].filter((at) => left[at] === 0x0a);
		for (const length of [0, ...ends.flatMap((at) => [at, at + 1, at + 5])]) {
			writeFileSync(`${path}.partial`, left.subarray(0, length));
			const { error } = await cluster.balsa("backup", path);
			assert.equal(error.includes("continuing from revision"), length >= ends[0], error);
			await expectCurrent(client);
		}
	});

	it("reads no key twice when it continues, and begins again if the history no longer reaches back", async () => {
		const client = await cluster.client();
		const left = await interrupted(client);
		const starts: string[] = [];
		client.rangePage = (...words) => {
			starts.push(Buffer.from(words[0]).toString());
			return BalsaClient.prototype.rangePage.apply(client, words);
		};
		await Progress.inFile(`${path}.partial`, CLUSTER_ID, (progress) => takeBackup(client, progress, 10_000));
		assert.ok(starts.length > 0 && starts.every((key) => key > "key"), starts.join());
		await client.delete("a00");
		await cluster.done("compact", `${(await client.put("a0", "later")).revision}`);
		writeFileSync(`${path}.partial`, left);
		assert.match((await cluster.balsa("backup", path)).error, /^[^\n]*\.partial: beginning again: [^\n]*\n$/);
		await expectCurrent(client);
		writeFileSync(`${path}.partial`, left);
		assert.equal(await Progress.inFile(`${path}.partial`, "another", async ({ revision }) => revision), undefined);
	});

	it("leaves the old file when no member answers", async () => {
		const old = readFileSync(path, "utf8");
		const nobody = ["--cluster", "1=127.0.0.1:9", "--cluster-id", CLUSTER_ID, "--timeout", "200"];
		assert.equal((await runCommand(["backup", path, ...nobody])).code, 1);
		assert.equal(readFileSync(path, "utf8"), old);
	});
});
