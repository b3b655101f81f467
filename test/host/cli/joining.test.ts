/** A process joins a cluster of any profile, and `balsa member add` says why a node cannot join. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { HIGHEST_LEVEL } from "../../../core/level.ts";
import { BUILD } from "../../../core/raft/data/levels.ts";
import { flashPath } from "../../../platform/node/member/member.ts";
import { profileNamed, profileOfFile } from "../../../platform/node/member/profile.ts";
import { useQuickTime } from "../../quick-time.ts";
import { CLUSTER_ID, HostCluster, SECRET } from "./host-cluster.ts";
import { runCommand } from "./in-process.ts";
import { RunningCommand } from "./running-command.ts";

const MANUAL = readFileSync(join(import.meta.dirname, "../../../docs/operate.md"), "utf8");

/** @returns the words of the manual's three commands that add a witness, for this cluster */
function witnessCommands(cluster: HostCluster): string[][] {
	const [, block] = /### Add a witness.*?```\n(.*?)\n```/s.exec(MANUAL) ?? assert.fail();
	const typed = block
		.replaceAll(/192\.168\.1\.1(\d):7000/g, (_, id) => cluster.address(Number(id)))
		.replaceAll("8f0c9a3b5d17e642", CLUSTER_ID)
		.replaceAll("cluster.key", cluster.keyFile)
		.replaceAll("./three", cluster.folder);
	return typed.split("\n").map((line) => line.split(" ").slice(1));
}

describe("a process that joins", () => {
	useQuickTime();

	async function add(profile: string, change: (commands: string[][], folder: string) => void): Promise<string> {
		using cluster = await HostCluster.start(2, 1, [profileNamed(profile)], [SECRET]);
		const commands = witnessCommands(cluster);
		change(commands, cluster.folder);
		const [format, serve, add] = commands;
		assert.equal((await runCommand(format)).code, 0);
		const server = new RunningCommand(serve);
		try {
			await server.until(/listens at port/);
			const { error, out } = await runCommand(add);
			assert.equal(out, "done: 3.1 votes\n", error);
			assert.equal(profileOfFile(flashPath(cluster.folder, 3)).name, profile);
			// The new member's vote counts.
			cluster.crash(1);
			await cluster.done("put", "door", "shut", "--secret-file", cluster.keyFile);
			return await cluster.done("member", "list", "--secret-file", cluster.keyFile);
		} finally {
			assert.equal(await server.end("SIGTERM"), 0, server.output);
		}
	}

	for (const profile of ["A", "M", "F", "L"])
		it(`becomes a witness of profile ${profile} by the commands of the manual`, async () => {
			assert.match(await add(profile, () => {}), /^3 +1 +witness/m);
		});

	it("takes the cluster's profile as a full member with a program", async () => {
		const listeners = process.listeners("unhandledRejection");
		const members = await add("A", ([format, serve], folder) => {
			format.splice(format.indexOf("--witness"), 1);
			writeFileSync(join(folder, "main.js"), 'import Cluster from "balsa"; new Cluster().lead("pump");');
			serve.push("--app", join(folder, "main.js"));
		}).finally(() => {
			for (const one of process.listeners("unhandledRejection"))
				if (!listeners.includes(one)) process.off("unhandledRejection", one);
		});
		assert.match(members, /^3 +1 +voter/m);
	});
});

describe("a node that cannot join", () => {
	useQuickTime();
	let cluster: HostCluster;
	beforeEach(async () => (cluster = await HostCluster.start(2, 1, [profileNamed("A")])));
	afterEach(() => cluster.stop());

	const add = (name = "3", timeout = "600000") =>
		cluster.balsa("member", "add", name, "--address", cluster.address(3), "--timeout", timeout);

	it("is refused for a profile that was chosen, and joins once that is put right", async () => {
		await cluster.join(3, 1, "--profile", "F");
		const cause = /^balsa: OTHER_LIMITS: 3\.1 stays a learner, .* in profile A\./m;
		assert.match((await add()).error, cause);
		assert.match((await add("3", "1000")).error, cause);
		cluster.crash(3);
		await cluster.join(3, 1, "--profile", "A");
		assert.equal((await add()).out, "done: 3.1 votes\n");
	});

	it("is refused if it was formatted as a first member", async () => {
		const words = ["--id=3", "--peers", cluster.addresses([1, 2, 3]), "--profile=A", "--no-key"];
		await runCommand(["format", ...words, "--data", cluster.folder, "--cluster-id", CLUSTER_ID]);
		await cluster.boot(3);
		assert.match((await add()).error, /^balsa: OTHER_MEMBERS: 3\.1 stays a learner, .* --join/m);
	});

	it("is refused for too old a release, before it is added", async () => {
		await cluster.join(3, 1, "--profile", "A");
		const member = cluster.members.get(3) ?? assert.fail();
		Object.assign(member.running.raft, { build: { ...BUILD, highest: HIGHEST_LEVEL - 1 } });
		const cause = /^balsa: LEVEL_NOT_SPOKEN: 3\.1 cannot join, because it runs too old a release/m;
		assert.match((await add()).error, cause);
		assert.doesNotMatch(await cluster.done("member", "list"), /learner/);
	});
});
