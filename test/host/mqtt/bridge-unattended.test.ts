/** `balsa mqtt` with nobody to look after it: restarts, pauses, floods, and a second bridge. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { DONE } from "../../../core/reasons.ts";
import { PROGRAM_ENDED } from "../../../core/wire/records.ts";
import { waitFor } from "../../../host/emulator/expect.ts";
import type { BalsaClient } from "../../../platform/node/client/client.ts";
import { Program } from "../../boards/program.ts";
import { useQuickTime } from "../../quick-time.ts";
import { CLUSTER_ID, HostCluster } from "../cli/host-cluster.ts";
import { RunningCommand } from "../cli/running-command.ts";
import { withProgram } from "../entities/failed-program.ts";
import { deleteWithWaiters, putRecord, putWaiter } from "../entities/waiter.ts";
import { HAS_MOSQUITTO, Mosquitto } from "./mosquitto.ts";
import { Relay } from "./relay.ts";

const WAIT_MS = 60_000;
const IDS = [1, 2, 3];
const PUMP = ["--entities", "examples/pump/entities.json"];

(HAS_MOSQUITTO ? describe : describe.skip)("balsa mqtt, left alone,", () => {
	useQuickTime();
	const cluster = HostCluster.ofSuite(3);
	let client: BalsaClient;
	let broker: Mosquitto;
	let relay: Relay;
	const programs: RunningCommand[] = [];

	const wordsFor = (url: string) => ["mqtt", url, ...cluster.flags(), "--prefix", ""];

	function start(url = broker.url, ...more: string[]): RunningCommand {
		programs.unshift(new RunningCommand([...wordsFor(url), ...more]));
		return programs[0];
	}

	async function serving(url = broker.url, ...more: string[]): Promise<RunningCommand> {
		const bridge = start(url, ...more);
		await bridge.until(/^connected/m);
		await see("balsa/cluster", "online");
		return bridge;
	}

	const kill = (program: RunningCommand) => program.end("SIGKILL");

	async function seeAll(filter: string, wanted: Record<string, string>): Promise<void> {
		const ask = () => broker.retained(filter);
		await waitFor(JSON.stringify(wanted), WAIT_MS, ask, (seen) => isDeepStrictEqual(seen, wanted), JSON.stringify);
	}

	const see = (topic: string, payload: string) => seeAll(topic, { [topic]: payload });
	const put = async (key: string, value: string) => assert.equal((await client.put(key, value, WAIT_MS)).reason, DONE);
	const count = async (filter: string) => Object.keys(await broker.retained(filter)).length;

	before(async () => {
		client = await cluster.client();
	});
	beforeEach(async () => {
		broker = await Mosquitto.start(cluster.folder);
		relay = await Relay.to(broker.port);
		await deleteWithWaiters(client, "a", "z");
		await put("pump/mode", "auto");
	});
	afterEach(async () => {
		await Promise.all([...programs.splice(0).map(kill), broker.kill()]);
		relay.close();
	});

	it("waits while another bridge runs, also through a restart of the broker, and then takes over", async () => {
		const first = await serving(broker.url, ...PUMP);
		const second = start();
		await second.until(/another bridge serves balsa\/ .* --topic/);
		assert.doesNotMatch(first.output, /NO_BROKER/);
		await broker.kill();
		await broker.boot();
		await second.until(/NO_BROKER.*another bridge serves/s);
		await see("balsa/status", "online");
		assert.equal(await count("homeassistant/switch/#"), 1);
		assert.doesNotMatch(second.output, /^connected/m);
		await kill(first);
		await put("pump/mode", "off");
		await see("balsa/state/pump/mode", "off");
	});

	it("does not take its own dead connection for another bridge", async () => {
		await kill(await serving(relay.url));
		await see("balsa/status", "online");
		const again = await serving();
		assert.doesNotMatch(again.output, /another bridge/);
		await see("balsa/status", "online");
	});

	/** @param stand makes the bridge miss what the broker sends, until `resume` */
	async function dropsLateCommand(bridge: Program | RunningCommand, stand: () => void, resume: () => void) {
		await bridge.until(/^connected/m);
		await see("balsa/cluster", "online");
		stand();
		await broker.publish("balsa/set/pump/mode", "late");
		await sleep(3100);
		resume();
		await bridge.until(/set\/pump\/mode: the change may be \d+ s old/);
		const sendNext = () => broker.publish("balsa/set/pump/next", "1").then(() => count("balsa/state/pump/next"));
		await waitFor("a later command", WAIT_MS, sendNext, Boolean);
		assert.equal((await client.get("pump/mode", WAIT_MS)).version, 1);
	}

	it("drops a command that was sent while the network stood still", () =>
		dropsLateCommand(
			start(relay.url, "--timeout", "2000"),
			() => relay.pause(),
			() => relay.resume(),
		));

	it("drops a command that was sent while its process stood still", async () => {
		// A broker that knows the cluster spares the bridge its search for a rival.
		await broker.publish("balsa/cluster-id", CLUSTER_ID, true);
		const bridge = new Program(process.execPath, ["host/cli/balsa.mjs", ...wordsFor(broker.url), "--timeout", "2000"]);
		const signal = (name: NodeJS.Signals) => () => bridge.child.kill(name);
		await dropsLateCommand(bridge, signal("SIGSTOP"), signal("SIGCONT")).finally(signal("SIGKILL"));
		await bridge.ended();
	});

	it("ends a flood of commands at the newest value, and keeps a pulse on another key", async () => {
		await serving();
		const sender = await broker.client();
		for (let speed = 1; speed <= 400; speed++) {
			sender.publish("balsa/set/pump/speed", `${speed}`);
			if (speed === 50) for (const value of ["on", "off"]) sender.publish("balsa/set/bell", value);
		}
		await see("balsa/state/pump/speed", "400");
		assert.equal((await client.get("bell", WAIT_MS)).version, 2);
	});

	it("says nobody for a job that lost its holder while the bridge was off, until its topic is removed", async () => {
		const { lease } = await putWaiter(client, "fan", "board 1");
		const first = await serving();
		await see("balsa/lead/fan", "board 1");
		await kill(first);
		await client.revoke(lease, WAIT_MS);
		await broker.publish("balsa/state/old", "1", true);
		await serving(broker.url, ...PUMP);
		await seeAll("balsa/state/old", {});
		await seeAll("balsa/lead/#", { "balsa/lead/fan": "nobody", "balsa/lead/pump": "nobody" });
		for (const job of ["fan", "pump"]) assert.equal(await count(`homeassistant/sensor/+/lead-${job}/#`), 1);
		await broker.publish("balsa/lead/fan", "", true);
		await seeAll("homeassistant/sensor/+/lead-fan/#", {});
	});

	it("publishes the state of an output with its hours and starts, and no dead holder's as on", async () => {
		const [path, topic] = [join(cluster.folder, "output.json"), "balsa/output/fan/record"];
		writeFileSync(path, '{ "fan/record": { "type": "output" } }');
		await serving(broker.url, "--entities", path);
		await see(topic, '{"state":"unknown"}');
		const { lease } = await putRecord(client, "fan", "on");
		await see(topic, '{"state":"on","hours":1.5,"starts":12}');
		assert.equal(await count("homeassistant/sensor/+/hours-fan_2Frecord/#"), 1);
		await client.revoke(lease, WAIT_MS);
		await see(topic, '{"state":"unknown","hours":1.5,"starts":12}');

		// An output without a job is signed with its board's lease.
		const own = (await client.grant(600, WAIT_MS)).lease;
		await put("fan/record", `on 13 starts 5400 s ${own.toString(16)} ffffffffffff`);
		await see(topic, '{"state":"on","hours":1.5,"starts":13}');
		await client.revoke(own, WAIT_MS);
		await see(topic, '{"state":"unknown","hours":1.5,"starts":13}');
	});

	it("removes the topics of deleted keys at a broker that applies No Local to retained messages", async () => {
		// All retained messages here are the bridge's own, so such a broker acts as if it were asked to send none.
		const [noLocal, noRetained] = [0x04, 0x20];
		relay.change = (sent) =>
			sent.replace(/(?<=balsa\/state\/#)./s, (byte) => {
				const options = byte.charCodeAt(0);
				return String.fromCharCode(options & noLocal ? options | noRetained : options);
			});
		const first = await serving();
		await see("balsa/state/pump/mode", "auto");
		await kill(first);
		await client.delete("pump/mode", WAIT_MS);
		await serving(relay.url);
		await seeAll("balsa/state/#", {});
	});

	it("names the likely cause if a port does not speak TLS, and if the broker dies", async () => {
		await start(broker.url.replace("mqtt", "mqtts")).until(/may not speak TLS/);
		const bridge = await serving();
		await broker.kill();
		await bridge.until(/the broker may have stopped/);
		assert.doesNotMatch(bridge.output, /another bridge/);
	});

	it("hides waiters and receipts, but not a key that is only spelled like a waiter", async () => {
		await serving();
		const { key, lease } = await putWaiter(client, "pump", "board 1");
		await put(key, "overwritten");
		await put("sensors/receipt/c7", "0a1b2c3d4e");
		const shown: Record<string, string> = { "balsa/state/pump/mode": "auto" };
		for (const reading of ["meter/r202612291200", "meter/w000000999999"]) {
			await broker.publish(`balsa/set/${reading}`, "17");
			shown[`balsa/state/${reading}`] = "17";
		}
		await seeAll("balsa/state/#", shown);
		await seeAll("balsa/lead/#", { "balsa/lead/pump": "overwritten" });
		await client.revoke(lease, WAIT_MS);
		await see("balsa/lead/pump", "nobody");
		await see(`balsa/state/${key}`, "overwritten");
	});

	it("publishes the error of a program that has failed", async () => {
		const fail = await withProgram(cluster, 2);
		fail(PROGRAM_ENDED, "TypeError: wacth");
		await serving();
		const ask = async () => (await broker.retained("balsa/board/2"))["balsa/board/2"];
		const wanted = /"isHealthy":false,.*"problems":\["PROGRAM_ENDED"\],"error":"TypeError: wacth"/;
		await waitFor("the error", WAIT_MS, ask, (health) => wanted.test(health));
	});

	const PARTS = ["boards", "broker", "bridge"] as const;
	const rotations = PARTS.map((_, at) => [...PARTS.slice(at), ...PARTS.slice(0, at)]);
	for (const order of rotations.flatMap((parts) => [parts, [...parts].reverse()]))
		it(`ends with the topics of the store after a start in the order ${order.join(", ")}`, async () => {
			await put("order", `${order}`);
			await broker.kill();
			for (const id of IDS) cluster.crash(id);
			const isBefore = (part: (typeof PARTS)[number]) => order.indexOf(part) < order.indexOf("bridge");
			const starts = {
				boards: () => Promise.all(IDS.map((id) => cluster.boot(id))),
				broker: () => broker.boot().then(() => broker.publish("balsa/state/deleted", "1", true)),
				async bridge() {
					const bridge = start(broker.url, "--timeout", "500");
					await bridge.until(isBefore("broker") ? /^connected/m : /NO_BROKER/);
					if (!isBefore("boards")) await bridge.until(/UNREACHABLE/);
				},
			};
			for (const part of order) await starts[part]();
			await seeAll("balsa/state/#", { "balsa/state/order": `${order}`, "balsa/state/pump/mode": "auto" });
			await see("balsa/cluster", "online");
		});
});
