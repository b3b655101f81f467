/** `npm start` on the folders that the emulated boards of earlier versions have left (test/stored/README.md). */
import assert from "node:assert/strict";
import {
	globSync,
	mkdirSync,
	mkdtempSync,
	readdirSync,
	readFileSync,
	renameSync,
	rmSync,
	writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { BASE_LEVEL } from "../../core/level.ts";
import { localTarget } from "../../host/connect/target.ts";
import { waitFor } from "../../host/emulator/expect.ts";
import { MEMBERS, startLocalCluster } from "../../host/emulator/local-cluster.ts";
import { ROOT } from "../../host/paths.ts";
import { BalsaClient } from "../../platform/node/client/client.ts";
import { clusterIdText } from "../../platform/node/drivers/cluster-id.ts";
import { firmware } from "../../scripts/harness/boards/boards.ts";
import { commandsIn } from "../docs/commands.ts";
import { assertGoesOn, unpack as unpackFirstFormat } from "../migration/old-clusters.ts";
import { balsa, Launcher, PATIENCE_MS, PATIENTLY } from "./launcher.ts";

const GOLDEN = join(ROOT, "test/stored/emulated");
const PUMP = "examples/pump/main.js";
/** A folder's name is the commit of its release. That of a restored cluster also names the example that it ran. */
const FOLDERS = readdirSync(GOLDEN).map((name) => {
	const [commit, example] = name.split("-restored-") as [string, string?];
	return { name, commit, example };
});

function unpack(name: string, folder: string): void {
	for (const packed of globSync("**/*.gz", { cwd: join(GOLDEN, name) })) {
		const path = join(folder, packed.slice(0, -".gz".length));
		mkdirSync(dirname(path), { recursive: true });
		writeFileSync(path, gunzipSync(readFileSync(join(GOLDEN, name, packed))), { mode: 0o600 });
	}
}

/** The launcher would refuse such a folder before any board boots. */
async function checkAdvice(folder: string): Promise<void> {
	let output = "";
	const cluster = await startLocalCluster(await firmware(), { folder, say: (_, text) => (output += `${text}\n`) });
	const allAdvise = () => output.match(/^the node does not start: UNKNOWN_FORMAT: .*`balsa migrate`/gm)?.length === 5;
	await waitFor("five lines of advice", PATIENCE_MS, () => output, allAdvise).finally(() => cluster.stop());
}

describe("the stored folder of emulated boards", () => {
	let root: string;
	let folder: string;
	let launcher: Launcher;
	beforeEach(() => {
		root = mkdtempSync(join(tmpdir(), "br-"));
		folder = join(root, "cluster");
	});
	afterEach(async () => {
		await launcher.stop();
		rmSync(root, { recursive: true });
	});

	const ask = (...words: (string | number)[]) => balsa(...words, ...PATIENTLY);

	function start(...words: string[]): Promise<void> {
		launcher = new Launcher(folder, words);
		return launcher.ready();
	}

	/** A restore or a recovery gives a cluster large indexes, which XS holds in another way than small ones. */
	async function checkJob(commit: string): Promise<void> {
		await launcher.nextDriver();
		const hasAll = (waiters: string) => MEMBERS.every((id) => waiters.includes(`board ${id}`));
		await waitFor("five waiters", PATIENCE_MS, () => ask("get", "--prefix", "pump/w"), hasAll);
		const holder = await launcher.nextDriver();
		await balsa("node", "kill", holder);
		await launcher.nextDriver(holder);
		assert.equal(await ask("get", "release"), commit);
	}

	async function restore(): Promise<void> {
		const backup = join(root, "cluster.balsa");
		const [[, ...words]] = commandsIn("docs/recovery.md", "--restore", { "cluster.balsa": backup, "main.js": PUMP });
		await ask("backup", backup);
		await launcher.stop();
		await assert.rejects(start(...words), /CLUSTER_THERE/);
		// The firmware stays, which saves a build.
		for (const name of ["cluster.key", "flash", "identity.json"]) renameSync(join(folder, name), join(root, name));
		await start(...words);
	}

	async function recover(): Promise<void> {
		const [survivor, ...others] = MEMBERS;
		await launcher.stop();
		const old = clusterIdText(JSON.parse(readFileSync(join(folder, "identity.json"), "utf8")));
		await balsa("recover", join(folder, `flash/${survivor}.flash`), "--force", "--cluster-id", old);
		await start("--app", PUMP);
		for (const id of others) {
			await balsa("node", "add", id);
			await ask("member", "add", id);
		}
	}

	for (const { commit, name } of FOLDERS.filter(({ example }) => example === undefined))
		it(`${name} starts with its keys and all of its boards, and reaches the base level`, async () => {
			unpack(name, folder);
			await start();
			for (const id of MEMBERS) assert.match(launcher.output, new RegExp(` ${id} boots; its flash knows term`));
			assert.equal(await ask("get", "release"), commit);
			await ask("put", "release", "today");
			assert.equal(await ask("get", "release", "--follower", "--from", 3), "today");
			const level = async () => JSON.parse(await ask("member", "list", "--json")).level;
			await waitFor("the base level", PATIENCE_MS, level, (now) => now === BASE_LEVEL);
		});

	for (const { commit, example, name } of FOLDERS.filter(({ example }) => example !== undefined))
		it(`${name} has one holder, and its job moves${example === "pump" ? ", also after a restore and a recovery" : ""}`, async () => {
			unpack(name, folder);
			await start("--app", `examples/${example}/main.js`);
			if (example === "well") for (const id of MEMBERS) await balsa("node", "pin", id, 1, 0);
			await checkJob(commit);
			for (const renew of example === "pump" ? [restore, recover] : []) {
				await renew();
				await checkJob(commit);
			}
		});

	it("de8e51d makes the boards advise `balsa migrate`, and then serves every key and takes new writes", async () => {
		const own = { "build/cluster-old": join(root, "old"), "build/cluster": folder };
		unpackFirstFormat("boards", join(root, "old"));
		await checkAdvice(join(root, "old"));
		await balsa(...commandsIn("docs/internals/migration.md", "migrate", own)[0]);
		await start();
		const client = await BalsaClient.open({ ...localTarget(), timeoutMs: PATIENCE_MS });
		await assertGoesOn(client, "boards").finally(() => client.destroy());
	});
});
