/** Commands that the launcher of emulated boards carries out. */
import { strict as assert } from "node:assert";
import { rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { parseRequest } from "../../../host/emulator/requests.ts";
import { UdpCluster } from "../../platform/node/udp-cluster.ts";
import { Scratch } from "../../stored/golden.ts";
import { runCommand } from "./in-process.ts";

describe("balsa: node and net", () => {
	let udp: UdpCluster;
	const scratch = new Scratch();
	const inherited = process.env.BALSA_STATE;
	let server: Server | undefined;
	const requests: unknown[] = [];

	const runLocally = (control: string) => writeFileSync(process.env.BALSA_STATE!, JSON.stringify(udp.state(control)));

	/** A launcher that answers each request line with `reply`. */
	async function launcher(reply: string): Promise<void> {
		const path = scratch.path("control");
		requests.length = 0;
		server = createServer((socket) => {
			socket.on("data", (data) => {
				requests.push(JSON.parse(data.toString()));
				socket.end(reply);
			});
		});
		await new Promise<void>((resolve) => server?.listen(path, resolve));
		runLocally(path);
	}

	beforeEach(async () => {
		udp = await UdpCluster.start(5);
		process.env.BALSA_STATE = scratch.path("state.json");
	});

	afterEach(() => {
		server?.close();
		server = undefined;
		udp.stop();
		if (inherited === undefined) delete process.env.BALSA_STATE;
		else process.env.BALSA_STATE = inherited;
	});

	it("says to the launcher what to do, in requests that it understands", async () => {
		await launcher('{"ok":true,"message":"done so"}\n');
		const said = {
			"node kill 2": { command: "node", action: "kill", id: 2 },
			"node freeze 5": { command: "node", action: "freeze", id: 5 },
			"node erase-time 400": { command: "node", action: "erase-time", milliseconds: 400 },
			"node erase-time 400 1": { command: "node", action: "erase-time", milliseconds: 400, id: 1 },
			"node add 6": { command: "node", action: "add", id: 6 },
			"node add 6 --host 7106": { command: "node", action: "add", id: 6, port: 7106 },
			"node add 6 --witness": { command: "node", action: "add", id: 6, witness: true },
			"node renew 2": { command: "node", action: "renew", id: 2 },
			"node remove 6": { command: "node", action: "remove", id: 6 },
			"net cut 1 2": { command: "net", action: "cut", from: 1, to: 2 },
			"net cut 1 0 --one-way": { command: "net", action: "cut", from: 1, to: 0, oneWay: true },
			"net isolate 3": { command: "net", action: "isolate", id: 3 },
			"net loss 10": { command: "net", action: "loss", percent: 10 },
			"net duplicate 5 --from 1": { command: "net", action: "duplicate", percent: 5, from: 1 },
			"net reorder 5 --from 1 --to 2": { command: "net", action: "reorder", percent: 5, from: 1, to: 2 },
			"net delay 20": { command: "net", action: "delay", milliseconds: 20 },
			"net delay 20 --jitter 5 --to 3": { command: "net", action: "delay", milliseconds: 20, jitter: 5, to: 3 },
			"net mtu 3 600": { command: "net", action: "mtu", id: 3, bytes: 600 },
			"net router off": { command: "net", action: "router", on: false },
			"net router on": { command: "net", action: "router", on: true },
			"net swap 1 2": { command: "net", action: "swap", id: 1, other: 2 },
			"net record /tmp/x.pcap": { command: "net", action: "record", path: "/tmp/x.pcap" },
			"net stop-recording": { command: "net", action: "stop-recording" },
			"net heal": { command: "net", action: "heal" },
		};
		for (const words of Object.keys(said)) {
			const outcome = await runCommand(words.split(" "));
			assert.deepEqual(outcome, { code: 0, out: "done so\n", error: "" });
		}
		assert.deepEqual(requests, Object.values(said));
		for (const request of requests) parseRequest(JSON.stringify(request));
	});

	it("passes on the launcher's refusal", async () => {
		await launcher('{"ok":false,"message":"NOT_RUNNING: member 2 is not running"}\n');
		const outcome = await runCommand(["node", "kill", "2"]);
		assert.deepEqual(outcome, { code: 1, out: "", error: "balsa: NOT_RUNNING: member 2 is not running\n" });
	});

	it("says in words that the launcher is gone, silent or confused", async () => {
		runLocally(scratch.path("nobody"));
		assert.match((await runCommand(["net", "heal"])).error, /^balsa: NO_CLUSTER: .*npm start/);
		await launcher("");
		assert.match((await runCommand(["net", "heal"])).error, /^balsa: NO_CLUSTER: .*without an answer/);
		server?.close();
		rmSync(scratch.path("control"), { force: true });
		await launcher("certainly\n");
		assert.match((await runCommand(["net", "heal"])).error, /^balsa: BAD_REPLY: /);
	});
});
