import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { EtcdClient } from "../../../scripts/harness/etcd-client.ts";
import { useQuickTime } from "../../quick-time.ts";
import { CLUSTER_ID, HostCluster, SECRET } from "../cli/host-cluster.ts";
import { runCommand } from "../cli/in-process.ts";
import { COMMAND } from "../cli/processes.ts";

describe("balsa gateway", () => {
	useQuickTime();
	const cluster = HostCluster.ofSuite(1, 0, undefined, [SECRET]);
	let child: ChildProcess | undefined;
	let output = "";
	const file = (name: string) => join(cluster.folder, name);

	afterEach(() => child?.kill("SIGKILL"));

	/** Starts a gateway. @returns its port */
	async function start(key: string, ...words: string[]): Promise<number> {
		const target = ["--cluster", cluster.address(1), "--cluster-id", CLUSTER_ID, "--secret-file", key];
		child = spawn("node", [COMMAND, "gateway", ...target, "--listen-metrics", "127.0.0.1:0", ...words]);
		output = "";
		for (;;) {
			const [data] = await Promise.race([
				once(child.stdout as NodeJS.ReadableStream, "data"),
				once(child.stderr as NodeJS.ReadableStream, "data"),
			]);
			output += data;
			const port = /port (\d+)/.exec(output)?.[1];
			if (port !== undefined) return Number(port);
			if (output.includes("balsa:")) throw new Error(output);
		}
	}

	it("serves etcd's API until SIGTERM, and names the cluster in each answer", async () => {
		const client = new EtcdClient(`127.0.0.1:${await start(cluster.keyFile, "--listen", "127.0.0.1:0")}`);
		assert.match(output, /^Everyone who reaches the gateway has all rights of the cluster's key\./m);
		try {
			await client.call("KV.Put", { key: Buffer.from("a"), value: Buffer.from("1") });
			const { header, kvs } = await client.call<{ header: object; kvs: { value: Buffer }[] }>("KV.Range", {
				key: Buffer.from("a"),
			});
			assert.equal(kvs[0].value.toString(), "1");
			// The description gives numbers of 64 bits as numbers of JavaScript.
			assert.deepEqual(header, { cluster_id: Number(`0x${CLUSTER_ID}`), member_id: 1, revision: 3, raft_term: 1 });
		} finally {
			client.close();
		}
		const ended = once(child as ChildProcess, "exit");
		child?.kill("SIGTERM");
		assert.deepEqual(await ended, [0, null]);
	});

	it("serves with a client's key, as ops/ has it, and hands out only that key's rights", async () => {
		const add = ["user", "add", "gateway", file("gateway.key"), "--rights", "read,write"];
		assert.equal((await cluster.balsa(...add, "--secret-file", cluster.keyFile)).code, 0);
		const client = new EtcdClient(`127.0.0.1:${await start(file("gateway.key"), "--listen", "127.0.0.1:0")}`);
		assert.match(output, /^Everyone who reaches the gateway has the rights of the client's key in .*gateway\.key/m);
		try {
			const { ID } = await client.call<{ ID: number }>("Lease.LeaseGrant", { TTL: 60 });
			await client.call("KV.Put", { key: Buffer.from("b"), value: Buffer.from("2"), lease: ID });
			await client.call("Maintenance.Status", {});
			await assert.rejects(client.call("KV.Compact", { revision: 1 }), /FORBIDDEN|permission denied/);
		} finally {
			client.close();
		}
		const pages = `http://127.0.0.1:${/health at port (\d+)/.exec(output)?.[1]}`;
		assert.equal((await fetch(`${pages}/ready`)).status, 200);
		assert.match(await (await fetch(`${pages}/metrics`)).text(), /^balsa_boots\{.*\} 1$/m);
	});

	it("opens to a network only with a client's key, client certificates or --no-key", async () => {
		writeFileSync(file("client.key"), `1 user 7 ${"5a".repeat(32)}`);
		// The missing --cluster ends a gateway that may start, so none listens.
		const at = (listen: string) => ["gateway", "--cluster-id", CLUSTER_ID, "--listen", listen];
		const all = ["--secret-file", cluster.keyFile];
		const tls = [...all, "--cert-file", "cert.pem", "--key-file", "key.pem"];
		for (const listen of ["0.0.0.0:2379", "[::]:2379", "0:2379"])
			for (const words of [[], all, tls])
				assert.match(
					(await runCommand([...at(listen), ...words])).error,
					/NO_KEY: .*--secret-file.*--trusted-ca-file.*--no-key/,
				);
		for (const words of [
			[...at("0.0.0.0:2379"), "--secret-file", file("client.key")],
			[...at("0.0.0.0:2379"), ...tls, "--trusted-ca-file", "ca.pem"],
			[...at("0.0.0.0:2379"), ...all, "--no-key"],
			at("localhost:2379"),
		])
			assert.match((await runCommand(words)).error, /--cluster-id needs --cluster/);
	});

	it("says what to do if the port is taken", async () => {
		const port = await start(cluster.keyFile, "--listen", "127.0.0.1:0");
		const first = child;
		await assert.rejects(start(cluster.keyFile, "--listen", `127.0.0.1:${port}`), /NO_GATEWAY: .*--listen/);
		first?.kill("SIGKILL");
	});

	it("gives the alerts their metrics without a leader, also with a client's key and after a start in the outage", async () => {
		cluster.crash(1);
		await start(file("gateway.key"), "--listen", "127.0.0.1:0");
		const pages = `http://127.0.0.1:${/health at port (\d+)/.exec(output)?.[1]}`;
		assert.match(await (await fetch(`${pages}/metrics`)).text(), /^balsa_up\{.*\} 0$/m);
	});
});
