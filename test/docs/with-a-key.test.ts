/**
 * The commands of the pages on running members, typed as written for a cluster with a key.
 * Only addresses, folders and the cluster's id are replaced. test/boards/operate.test.ts types those for boards.
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BalsaMember } from "../../platform/node/member/member.ts";
import { blocksOf } from "../boards/blocks.ts";
import { CLUSTER_ID, HostCluster } from "../host/cli/host-cluster.ts";
import { runCommand } from "../host/cli/in-process.ts";
import { useQuickTime } from "../quick-time.ts";
import { commandsIn } from "./commands.ts";
import { ROOT } from "./references.ts";

const PATH = /^(\.\/\w+|a|b|new|[\w/-]+\.(key|balsa|flash))$/;

/** @returns the commands in the blocks of a section, also those inside a list of steps, without those of a transcript */
function commandsOf(page: string, title: string): string[] {
	const sections = readFileSync(join(ROOT, "docs", page), "utf8").split(/\n#{1,3} /);
	const section = sections.find((text) => text.replace(/^# /, "").startsWith(`${title}\n`)) ?? "";
	const lines = Array.from(section.matchAll(/^ *balsa (.*)$/gm), ([, line]) => line);
	assert.ok(lines.length > 0, `${page} has no commands under "${title}"`);
	return lines;
}

describe("the pages, for a cluster with a key", () => {
	useQuickTime();
	let cluster: HostCluster;
	let clusterId = CLUSTER_ID;
	const path = (name: string) => join(cluster.folder, name);
	/** By the last digit of an address in a page: the member whose port stands for it. */
	const membersByDigit: { [digit: string]: number } = { 1: 1, 2: 2, 3: 3, 6: 4 };

	before(async () => {
		cluster = await HostCluster.start(2, 2, undefined, [{ id: 1, bytes: new Uint8Array(32).fill(0xa5) }]);
		writeFileSync(path("cluster.key"), "a5".repeat(32));
		await type(`user add door door.key --rights read,write ${AT} --secret-file cluster.key`);
		await type(`put colour blue ${AT} --secret-file door.key`);
	});
	after(() => cluster.stop());

	const AT = "--cluster 192.168.1.11:7000,192.168.1.12:7000 --cluster-id NEW";

	/** Runs one command; `serve` runs in this process. @returns what it prints */
	async function type(line: string): Promise<string> {
		const words = line
			.replace(/192\.168\.1\.1(\d):\d+/g, (_, digit) => cluster.address(membersByDigit[digit]))
			.replace(/8f0c9a3b5d17e642|NEW/, clusterId)
			.split(" ")
			.map((word) => (PATH.test(word) ? path(word) : word));
		if (words[0] === "serve") {
			const [id, data, peers] = ["--id", "--data", "--peers"].map((name) => words[words.indexOf(name) + 1]);
			const own = { id: Number(id), address: "127.0.0.1", port: Number(peers.split(":")[1]) };
			cluster.members.set(own.id, await BalsaMember.open({ id: own.id, data, peers: [own] }));
			return "";
		}
		const { code, error, out } = await runCommand(words);
		assert.equal(code, 0, `balsa ${line}\n${error}`);
		clusterId = /new cluster ([0-9a-f]{16})/.exec(out)?.[1] ?? clusterId;
		return out;
	}

	async function follow(page: string, title: string): Promise<string> {
		let out = "";
		for (const line of commandsOf(page, title)) out += await type(line);
		return out;
	}

	function stopAll(): void {
		for (const id of [...cluster.members.keys()]) cluster.crash(id);
	}

	it("ops/README.md adds a process", async () =>
		assert.match(await follow("../ops/README.md", "Add a process"), /^done: 6\.1 votes$/m));

	it("ops/README.md replaces a dead process", async () => {
		cluster.crash(6);
		assert.match(await follow("../ops/README.md", "Replace a process"), /^done: 6\.2 has replaced 6\.1$/m);
	});

	it("operate.md adds a witness", async () =>
		assert.match(await follow("operate.md", "Add a witness"), /^done: 3\.1 votes$/m));

	it("operate.md makes a backup, and recovery.md a new cluster of it", async () => {
		const [backup, verify] = commandsOf("operate.md", "Back up");
		await type(`${backup} ${AT}`);
		assert.match(await type(verify), /whole/);
		stopAll();
		assert.match(await follow("recovery.md", "Restore a backup"), /\nblue\n$/);
	});

	it("recovery.md goes on with one survivor, and gives a client its key again", async () => {
		stopAll();
		for (const [folder, id] of Object.entries({ a: 1, b: 3 })) {
			mkdirSync(path(folder));
			copyFileSync(path(`new/${id}.flash`), path(`${folder}/${id}.flash`));
		}
		await type("recover b/3.flash --force --cluster-id NEW");
		assert.match(await follow("recovery.md", "Recover"), /^done: 1\.1 votes$/m);
		const first = "--cluster 1=192.168.1.11:7000,3=192.168.1.13:7000 --cluster-id NEW";
		assert.equal(await type(`get colour ${first} --secret-file new-door.key`), "blue\n");
	});

	it("ops/README.md makes a key and a member, to which security.md adds a client", async () => {
		stopAll();
		execFileSync("sh", ["-ec", blocksOf("ops/README.md")("openssl").join("\n")], { cwd: cluster.folder });
		const [format] = commandsIn("ops/README.md", "systemctl", {
			"/var/lib/balsa": "./server",
			"1=192.168.1.11:7000,2=192.168.1.12:7000,3=192.168.1.13:7000": `1=${cluster.address(1)}`,
		});
		await type(format.join(" "));
		await type("serve --id 1 --data ./server --peers 1=192.168.1.11:7000");
		const at = "--cluster 1=192.168.1.11:7000 --cluster-id NEW --timeout 60000";
		const keys = { "cluster.key": "keys/cluster.key", "door.key": "keys/door.key" };
		for (const words of commandsIn("docs/security.md", "user add", keys)) await type(`${words.join(" ")} ${at}`);
		assert.equal(await type(`get door/1 --secret-file keys/cluster.key ${at}`), "open\n");
	});
});
