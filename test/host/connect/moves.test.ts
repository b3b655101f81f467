/** The clients of a computer, while members with a key restart at other ports of this machine. */
import assert from "node:assert/strict";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { encode } from "dns-packet";
import { connect } from "../../../host/connect/connect.ts";
import { BalsaMember } from "../../../platform/node/member/member.ts";
import { freePorts } from "../../../scripts/harness/ports.ts";
import { Program } from "../../boards/program.ts";
import { useQuickTime } from "../../quick-time.ts";
import { CLUSTER_ID, HostCluster } from "../cli/host-cluster.ts";
import { runCommand } from "../cli/in-process.ts";
import { balsa as runProcess } from "../cli/processes.ts";
import { HAS_MOSQUITTO, Mosquitto } from "../mqtt/mosquitto.ts";

const IDS = [1, 2, 3];
const WAIT_MS = 60_000;

const started: Program[] = [];

async function eventually(what: string, holds: () => Promise<boolean> | boolean): Promise<void> {
	for (const endMs = performance.now() + WAIT_MS; !(await holds()); await sleep(200))
		assert.ok(performance.now() < endMs, [`timed out: ${what}`, ...started.map(({ output }) => output)].join("\n"));
}

describe("clients of members that move", () => {
	useQuickTime();
	let cluster: HostCluster;
	let keyFile: string;
	/** By id - 1: where the member is now. */
	let ports: number[];
	const cleanUps: (() => unknown)[] = [];
	const at = (...ids: number[]) => ids.map((id) => `${id}=127.0.0.1:${ports[id - 1]}`).join();
	const flags = (members: string) => ["--cluster", members, "--cluster-id", CLUSTER_ID, "--secret-file", keyFile];

	async function balsa(members: string, ...words: string[]): Promise<string> {
		const { code, error, out } = await runCommand([...words, ...flags(members)]);
		assert.equal(code, 0, error);
		return out;
	}

	/** Restarts members at new ports. They are told where the others are, but the configuration keeps the first ports. */
	async function move(...ids: number[]): Promise<void> {
		for (const [index, port] of (await freePorts(ids.length)).entries()) ports[ids[index] - 1] = port;
		for (const id of ids) cluster.crash(id);
		const peers = IDS.map((id) => ({ id, address: "127.0.0.1", port: ports[id - 1] }));
		for (const id of ids) cluster.members.set(id, await BalsaMember.open({ id, peers, data: cluster.folder }));
	}

	function makeLeader(id: number): Promise<void> {
		const words = ["transfer", `${id}`, ...flags(at(...IDS))];
		return eventually(`${id} leads`, async () => (await runCommand(words)).code === 0);
	}

	async function open(members: string) {
		const opened = await connect({ members, clusterId: CLUSTER_ID, keyFile });
		cleanUps.push(() => opened.close());
		return opened;
	}

	function start(members: string, ...words: string[]): Program {
		const program = new Program(process.execPath, ["host/cli/balsa.mjs", ...words, ...flags(members)]);
		started.push(program);
		return program;
	}

	async function printed(program: Program, pattern: RegExp): Promise<string[]> {
		await eventually(`${pattern}`, () => pattern.test(program.output) || program.child.exitCode !== null);
		return pattern.exec(program.output)?.slice(1) ?? assert.fail(program.output);
	}

	async function startServices(members: string) {
		const broker = await Mosquitto.start(cluster.folder);
		cleanUps.push(() => broker.kill());
		const bridge = start(members, "mqtt", broker.url, "--prefix", "");
		const gateway = start(
			members,
			"gateway",
			"--keep-trying",
			"--listen",
			"127.0.0.1:0",
			"--listen-metrics",
			"127.0.0.1:0",
		);
		const view = start(members, "view", "--keep-trying");
		const page = async (path: string) => {
			const [url, token] = await printed(view, /(http:\/\/[\d.:]+)\S*#live=(\S+)/);
			return (await fetch(`${url}${path}?token=${token}`)).text();
		};
		const etcd = async (verb: string, value = "") => {
			const [port] = await printed(gateway, /API at port (\d+)/);
			const body = JSON.stringify({ key: btoa("mode"), ...(value && { value: btoa(value) }) });
			return (await fetch(`http://127.0.0.1:${port}/v3/kv/${verb}`, { method: "POST", body })).text();
		};
		const show = async (value: string) => {
			await eventually("bridge", async () => (await broker.retained("balsa/state/#"))["balsa/state/mode"] === value);
			await eventually("gateway", async () => (await etcd("range")).includes(btoa(value)));
			await eventually("page", async () => (await page("/keys")).includes(value));
		};
		return { broker, etcd, page, show, programs: [bridge, gateway, view] };
	}

	/** Answers mDNS on loopback for the members that run, as boards would. */
	async function announce(): Promise<void> {
		const socket = createSocket("udp4", (_, { address, port }) => {
			const answers = [...cluster.members.keys()].map((id) => ({
				type: "SRV" as const,
				name: `${id}-${CLUSTER_ID}._balsa._udp.local`,
				data: { target: "balsa.local", port: ports[id - 1] },
			}));
			socket.send(encode({ type: "response", answers }), port, address);
		});
		await once(socket.bind(0, "127.0.0.1"), "listening");
		process.env["BALSA_MDNS"] = `127.0.0.1:${socket.address().port}`;
		cleanUps.push(() => {
			delete process.env["BALSA_MDNS"];
			socket.close();
		});
	}

	beforeEach(async () => {
		cluster = await HostCluster.start(3, 0, undefined, [{ id: 1, bytes: new Uint8Array(32).fill(0xa5) }]);
		ports = [...cluster.ports];
		keyFile = join(cluster.folder, "key");
		writeFileSync(keyFile, "a5".repeat(32));
		await balsa(at(...IDS), "put", "mode", "auto", "--timeout", `${WAIT_MS}`);
	});
	afterEach(async () => {
		for (const { child } of started.splice(0)) child.kill("SIGKILL");
		for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
		cluster.stop();
	});

	it("reach a leader that has moved, through any member that answers", async () => {
		const [old, writer] = [at(...IDS), join(cluster.folder, "writer")];
		await balsa(old, "user", "add", "writer", writer, "--rights", "write");
		await move(3);
		await makeLeader(3);
		for (const members of [old, at(1), old.replace(/\d=/g, "")]) {
			assert.equal((await balsa(members, "get", "mode")).trim(), "auto");
			assert.equal(await (await open(members)).read("mode"), "auto");
			const rows = JSON.parse(await balsa(members, "status", "--json", "--timeout", "10000"));
			assert.deepEqual([rows[2].address, rows[2].problems], [`127.0.0.1:${ports[2]}`, []]);
		}
		keyFile = writer;
		await balsa(old, "put", "mode", "off");
	});

	it("search by mDNS when no member answers", async () => {
		await announce();
		const old = at(...IDS);
		const script = await open(old);
		await move(...IDS);
		await makeLeader(1);
		assert.equal(await script.read("mode"), "auto");
		assert.equal((await balsa(old, "get", "mode")).trim(), "auto");
	});

	it("find the id of a member that was off at their start", async () => {
		cluster.crash(3);
		const read = balsa(cluster.address(3), "get", "mode", "--timeout", `${WAIT_MS}`);
		await sleep(2500);
		await cluster.boot(3);
		assert.equal((await read).trim(), "auto");
	});

	(HAS_MOSQUITTO ? describe : describe.skip)("that run as services", () => {
		// Otherwise each service would bundle the command for itself.
		before(() => runProcess(["--version"]));

		it("follow all members from one address, and report only the member that dies", async () => {
			const { broker, etcd, page, show } = await startServices(at(1));
			const [watch, script] = [start(at(1), "watch", "mode"), await open(at(1))];
			await show("auto");
			await eventually("the watch runs", async () => {
				await script.put("mode", "begun");
				return watch.output.includes("begun");
			});
			for (const id of IDS) {
				// Each client knows only member 1 at first. And without mDNS, it loses members that all move within two refreshes.
				await sleep(3000);
				await move(id);
				await makeLeader(id);
				await script.put("mode", `moved${id}`);
				await show(`moved${id}`);
				await printed(watch, new RegExp(`moved${id}`));
			}
			// The gateway opens its client for writes only now.
			await etcd("put", "last");
			await show("last");
			cluster.crash(1);
			const isOnlyFirst = (roles: string[]) => roles.map((role) => role === "silent").join() === "true,false,false";
			await eventually("the page misses only 1", async () =>
				isOnlyFirst((await page("/boards")).match(/(?<="role":")\w+/g) ?? []),
			);
			await eventually("the bridge misses only 1", async () => {
				const topics = await broker.retained("balsa/board/+");
				return isOnlyFirst(IDS.map((id) => JSON.parse(topics[`balsa/board/${id}`]).role));
			});
		});

		it("wait for boards that are not there yet", async () => {
			await announce();
			for (const id of IDS) cluster.crash(id);
			const { programs, show } = await startServices("mdns");
			const ended = start("mdns", "gateway", "--keep-trying");
			for (const program of [...programs, ended]) await printed(program, /NO_BOARDS.*Waiting/);
			ended.child.kill("SIGTERM");
			assert.equal(await ended.ended(), 0);
			await move(...IDS);
			await show("auto");
		});
	});
});
