/** `balsa mqtt` between Mosquitto and three members that have a key. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { DONE } from "../../../core/reasons.ts";
import { waitFor } from "../../../host/emulator/expect.ts";
import { ROOT, VERSION } from "../../../host/paths.ts";
import { BalsaClient, type Data } from "../../../platform/node/client/client.ts";
import { blocksOf } from "../../boards/blocks.ts";
import { commandsIn } from "../../docs/commands.ts";
import { useQuickTime } from "../../quick-time.ts";
import { CLUSTER_ID, HostCluster, SECRET } from "../cli/host-cluster.ts";
import { RunningCommand } from "../cli/running-command.ts";
import { report } from "../entities/failed-program.ts";
import { deleteWithWaiters, putWaiter } from "../entities/waiter.ts";
import { HAS_MOSQUITTO, Mosquitto, passwordFile } from "./mosquitto.ts";
import { Relay } from "./relay.ts";

const WAIT_MS = 60_000;
const IDS = [1, 2, 3];
const NO_PROBLEM = '{"first":"No problem","problems":[]}';
/** The example of the manual. */
const [, ENTITIES] = /```json\n(.*?)```/s.exec(readFileSync(join(ROOT, "docs/page.md"), "utf8")) ?? [];

(HAS_MOSQUITTO ? describe : describe.skip)("balsa mqtt", () => {
	useQuickTime();
	const cluster = HostCluster.ofSuite(3, 0, undefined, [SECRET]);
	let client: BalsaClient;
	let broker: Mosquitto;
	let bridge: RunningCommand;
	const programs: RunningCommand[] = [];
	const brokers: Mosquitto[] = [];
	const file = (name: string) => join(cluster.folder, name);

	/** Names only two members, so that it must find the third. Later options replace earlier ones. */
	function start(url: string, ...more: string[]): RunningCommand {
		const words = [...cluster.flags([1, 2]), "--secret-file", cluster.keyFile, ...more];
		programs.unshift(new RunningCommand(["mqtt", url, ...words]));
		return programs[0];
	}

	/** Starts a bridge beside the usual one. */
	const startAt = (topic: string, ...more: string[]) =>
		start(broker.url, "--topic", topic, "--no-discovery", "--timeout", `${WAIT_MS}`, ...more);

	function startBridge(): void {
		const files = ["--entities", file("entities.json"), "--secret-file", file("bridge.key")];
		const [[, url, ...options]] = commandsIn("docs/mqtt.md", "balsa mqtt", { "mqtt://192.168.1.5": broker.url });
		bridge = start(url, ...options, ...files, "--timeout", `${WAIT_MS}`);
	}

	async function addUser(name: string, rights: string): Promise<void> {
		const words = ["user", "add", name, file(`${name}.key`), "--rights", rights, "--prefix", "pump/"];
		await cluster.done(...words, "--secret-file", cluster.keyFile, "--timeout", `${WAIT_MS}`);
	}

	const kill = (program: RunningCommand) => program.end("SIGKILL");

	async function put(key: Data, value: Data, lease = 0): Promise<void> {
		assert.equal((await client.put(key, value, WAIT_MS, lease)).reason, DONE);
	}

	const get = async (key: Data) => Buffer.from((await client.get(key)).value).toString("latin1");

	/** Waits until the topics below `start` are exactly these. */
	async function see(start: string, topics: Record<string, string>): Promise<void> {
		const wanted = Object.fromEntries(Object.entries(topics).map(([name, payload]) => [start + name, payload]));
		const ask = () => broker.retained(start.endsWith("/") ? `${start}#` : start);
		await waitFor(JSON.stringify(wanted), WAIT_MS, ask, (seen) => isDeepStrictEqual(seen, wanted), JSON.stringify);
	}

	const seeOne = (topic: string, payload: string) => see(topic, { "": payload });

	/** Sends a command, and waits for the warning about it. */
	async function refuse(topic: string, payload: string | Buffer, why: RegExp, by = bridge): Promise<void> {
		const { length } = by.output;
		await broker.publish(topic, payload);
		await by.until(() => by.output.slice(length).includes(`warning: ${topic}: `));
		assert.match(by.output.slice(length), why);
	}

	async function isRefused(program: RunningCommand, owner: string): Promise<void> {
		await program.until(/^connected|another bridge|TOPIC_TAKEN.*\n/m);
		assert.match(program.output, RegExp(`TOPIC_TAKEN: .*${owner}.*--topic`));
		assert.equal(await program.ended(), 1);
	}

	async function reset(): Promise<void> {
		await deleteWithWaiters(client, "pump/", "pump0");
		await put("pump/mode", "auto");
		await see("balsa/state/", { "pump/mode": "auto" });
	}

	before(async () => {
		// As Notepad saves it.
		writeFileSync(file("entities.json"), `\ufeff${ENTITIES.replaceAll("\n", "\r\n")}`);
		client = await BalsaClient.open({ ...cluster.target, key: SECRET, timeoutMs: WAIT_MS });
		broker = await Mosquitto.start(cluster.folder);
		brokers.push(broker);
		await put("safe/code", "swordfish");
		await addUser("bridge", "read,write");
		startBridge();
		await seeOne("balsa/cluster", "online");
	});
	beforeEach(reset);
	after(async () => {
		await Promise.all([...programs.map(kill), ...brokers.map((each) => each.kill())]);
		client.destroy();
	});

	it("publishes the keys of its prefix, and turns commands into writes in their order", async () => {
		const sender = await broker.client();
		for (let speed = 1; speed <= 30; speed++) sender.publish("balsa/set/pump/speed", `${speed}`);
		await see("balsa/state/", { "pump/mode": "auto", "pump/speed": "30" });
		assert.equal((await client.get("pump/speed")).version, 30);
		await client.delete("pump/mode");
		await see("balsa/state/", { "pump/speed": "30" });
	});

	it("works with the manual's commands for Mosquitto's clients", async () => {
		const [, subscribe, publish] = blocksOf("docs/mqtt.md")("mosquitto_sub");
		const subscriber = broker.type(subscribe);
		try {
			assert.equal(await broker.type(publish).ended(), 0);
			await subscriber.until(/^balsa\/state\/pump\/mode off$/m);
		} finally {
			subscriber.child.kill("SIGKILL");
		}
		assert.equal(await get("pump/mode"), "off");
	});

	it("gives each key a topic of its own, whatever its bytes", async () => {
		const keys = {
			"pump/%23": "pump/#",
			"pump/%2523": "pump/%23",
			"pump/%2B/a": "pump/+/a",
			"pump/%00%0A%FF": Buffer.from("pump/\0\n\xff", "latin1"),
			"pump/%EF%BF%BF": "pump/\uffff",
			"pump//../tür": "pump//../tür",
			[`pump/${"k".repeat(59)}`]: `pump/${"k".repeat(59)}`,
		};
		const payloadOf = (levels: string) => `\0\xff${encodeURI(levels)}`.padEnd(256, "v");
		for (const levels of Object.keys(keys))
			await broker.publish(`balsa/set/${levels}`, Buffer.from(payloadOf(levels), "latin1"));
		const topics = Object.fromEntries(Object.keys(keys).map((levels) => [levels, payloadOf(levels)]));
		await see("balsa/state/", { "pump/mode": "auto", ...topics });
		for (const [levels, key] of Object.entries(keys)) assert.equal(await get(key), payloadOf(levels));
	});

	it("says why it refuses a command, and changes nothing", async () => {
		await put("pump/alive", "1", (await client.grant(300)).lease);
		const waiter = await putWaiter(client, "pump", "board 1");
		await put("pump/receipt/c7", "~0a1b2c3d4e");
		const { revision } = await client.get("pump/mode");
		await refuse("balsa/set/pump/receipt/c7", "off", /KEY_OF_BALSA/);
		await refuse("balsa/set/safe/code", "1", /does not begin with "pump\/"/);
		await refuse("balsa/set/pump/%6Dode", "off", /names no key/);
		await refuse("balsa/set/pump/mode", "ON", /send one of auto, off/);
		await refuse("balsa/set/pump/speed", "101", /from 0 to 100/);
		await refuse("balsa/set/pump/pressure", "1", /sensor/);
		await refuse("balsa/set/pump/alive", "2", /KEY_HAS_A_LEASE/);
		await refuse(`balsa/set/${waiter.key}`, "me", /KEY_OF_A_JOB/);
		await refuse("balsa/set/pump/note", Buffer.alloc(100_000, 1), /TOO_LARGE/);
		assert.equal((await client.get("pump/mode")).revision, revision);
	});

	it("names the holder of a job, which is the oldest candidate", async () => {
		const [second, first] = [await client.grant(300), await client.grant(300)];
		await putWaiter(client, "pump", "board 2", first.lease);
		await putWaiter(client, "pump", "board 1", second.lease);
		await put("pump/mode", "off");
		await see("balsa/state/", { "pump/mode": "off" });
		await see("balsa/lead/", { pump: "board 2" });
		await client.revoke(first.lease);
		await see("balsa/lead/", { pump: "board 1" });
		await client.revoke(second.lease);
		await see("balsa/lead/", { pump: "nobody" });
	});

	it("names an etcd client behind which the boards wait", async () => {
		const { lease } = await client.grant(300);
		await put(`pump/${lease.toString(16)}`, "", lease);
		const waiter = await putWaiter(client, "pump", "board 1");
		await see("balsa/lead/", { pump: "an etcd client" });
		await client.revoke(lease);
		await see("balsa/lead/", { pump: "board 1" });
		await client.revoke(waiter.lease);
	});

	it("announces the boards, the job and the declared keys to Home Assistant", async () => {
		await putWaiter(client, "pump", "board 1");
		const ask = () => broker.retained("homeassistant/#");
		const found = await waitFor("11 entities", WAIT_MS, ask, (seen) => Object.keys(seen).length === 11, JSON.stringify);
		const check = (component: string, object: string, fields: object) =>
			assert.deepEqual(JSON.parse(found[`homeassistant/${component}/balsa-balsa/${object}/config`]), {
				unique_id: `balsa-balsa-${object}`,
				device: { identifiers: ["balsa-balsa"], name: "balsa", model: "Balsa cluster" },
				origin: { name: "balsa mqtt", sw_version: VERSION },
				availability: [{ topic: "balsa/status" }, { topic: "balsa/cluster" }],
				availability_mode: "all",
				...fields,
			});
		const state = (key: string, condition: string) => ({
			state_topic: `balsa/state/${key}`,
			value_template: `{{ value if ${condition} else 'None' }}`,
		});
		const control = (key: string, condition: string) => ({
			...state(key, condition),
			command_topic: `balsa/set/${key}`,
			qos: 1,
		});
		const between = (min: number, max: number) => `value | float(none) is number and ${min} <= value | float <= ${max}`;
		check("switch", "key-pump_2Fmode", {
			...control("pump/mode", 'value in ["auto","off"]'),
			name: "Pump",
			payload_on: "auto",
			payload_off: "off",
		});
		const range = { min: 0, max: 100, step: 5, unit_of_measurement: "%" };
		check("number", "key-pump_2Fspeed", { ...control("pump/speed", between(0, 100)), name: "Speed", ...range });
		check("select", "key-pump_2Fsource", {
			...control("pump/source", 'value in ["well","tank"]'),
			name: "Source",
			options: ["well", "tank"],
		});
		check("sensor", "key-pump_2Fpressure", {
			...state("pump/pressure", between(-1e308, 1e308)),
			name: "Pressure",
			unit_of_measurement: "bar",
			device_class: "pressure",
		});
		check("sensor", "lead-pump", { name: "Holder of pump", state_topic: "balsa/lead/pump" });
		check("binary_sensor", "board-3", {
			name: "Board 3",
			device_class: "problem",
			entity_category: "diagnostic",
			state_topic: "balsa/board/3",
			json_attributes_topic: "balsa/board/3",
			value_template: "{{ 'OFF' if value_json.isHealthy else 'ON' }}",
			availability: [{ topic: "balsa/status" }],
			expire_after: 60,
		});
	});

	it("publishes the list of problems with the alarms first, until their causes end", async () => {
		report(cluster, 1, { code: "JOB_FAILS", name: "pump", text: "Error: dry" });
		for (const id of [2, 3]) report(cluster, id, { code: "ALARM", name: "tank", text: 'is "hot"' });
		const ask = async () => JSON.parse((await broker.retained("balsa/problems"))["balsa/problems"] ?? "{}");
		const { first, problems } = await waitFor(
			"both",
			WAIT_MS,
			ask,
			(list) => list.problems?.length === 2 && list.problems[0].boards.length === 2,
		);
		assert.match(first, /^ALARM: tank: is "hot"/);
		assert.deepEqual(
			problems.map(({ message, ...rest }: { message: string }) => rest),
			[
				{ code: "ALARM", boards: [2, 3], name: "tank", text: 'is "hot"' },
				{ code: "JOB_FAILS", boards: [1], name: "pump", text: "Error: dry" },
			],
		);
		for (const id of IDS) report(cluster, id);
		await seeOne("balsa/problems", NO_PROBLEM);
	});

	it("offers only the entities without a prefix, but still the jobs and the problems", async () => {
		await put("pump/note", "1");
		const { lease } = await putWaiter(client, "fan", "board 1");
		await broker.publish("few/state/safe/code", "swordfish", true);
		const few = startAt("few", "--entities", file("entities.json"));
		await seeOne("few/lead/fan", "board 1");
		await seeOne("few/problems", NO_PROBLEM);
		await put("pump/note", "2");
		await broker.publish("few/set/pump/mode", "off");
		await see("few/state/", { "pump/mode": "off" });
		for (const key of ["safe/code", "pump/note", "pump/mode/new"])
			await refuse(`few/set/${key}`, "0", /is no entity.*--prefix/, few);
		assert.deepEqual([await get("safe/code"), await get("pump/note")], ["swordfish", "2"]);
		await Promise.all([kill(few), client.revoke(lease)]);
	});

	it("leaves the topic of another cluster alone, also while its bridge is off, unless told to replace it", async () => {
		const barn = "0ba15a00000000ba";
		const startBarn = (...more: string[]) => startAt("house", "--prefix", "pump/", "--cluster-id", barn, ...more);
		const house = startAt("house", "--prefix", "pump/");
		await seeOne("house/cluster", "online");
		await isRefused(startBarn(), CLUSTER_ID);
		assert.doesNotMatch(house.output, /NO_BROKER/);
		await house.end("SIGTERM");
		await isRefused(startBarn(), CLUSTER_ID);
		await see("house/state/", { "pump/mode": "auto" });

		const restored = startBarn("--replace-cluster", CLUSTER_ID);
		await seeOne("house/cluster-id", barn);
		await isRefused(startAt("house", "--prefix", "pump/"), barn);
		await kill(restored);
	});

	it("leaves another cluster's topic alone at a broker that sends retained messages late", async () => {
		const owner = await broker.client({ protocolVersion: 5 });
		await owner.publishAsync("late/cluster-id", "0ba15a00000000ba", { qos: 1, retain: true });
		const relay = await Relay.to(broker.port);
		relay.lateTopic = "late/cluster-id";
		const late = start(relay.url, "--topic", "late", "--prefix", "pump/", "--no-discovery");
		await isRefused(late, "0ba15a00000000ba").finally(() => relay.close());
	});

	it("names the topics that the broker refuses", async () => {
		writeFileSync(file("acl"), "topic readwrite #\ntopic deny balsa/state/pump/mode\n");
		const strict = await Mosquitto.start(cluster.folder, ["allow_anonymous true", `acl_file ${file("acl")}`]);
		brokers.push(strict);
		const refused = start(strict.url, "--prefix", "pump/", "--no-discovery");
		await refused.until(/refuses.*\n/);
		assert.match(refused.output, /the broker refuses the topic balsa\/state\/pump\/mode: .*Not authorized/);
		await kill(refused);
	});

	it("asks before it takes topics that the broker has forgotten, because their bridge may be about to return", async () => {
		const owner = await broker.client({ protocolVersion: 5 });
		const properties = { userProperties: { cluster: "0ba15a00000000ba" } };
		owner.on("message", (topic, payload) => `${payload}` === "ping" && owner.publish(topic, "pong", { properties }));
		await owner.subscribeAsync("lost/bridge");
		await isRefused(startAt("lost", "--prefix", "pump/"), properties.userProperties.cluster);
	});

	it("removes the topic of an output that is no entity any more, but not another program's beside it", async () => {
		writeFileSync(file("output.json"), '{ "pump/record": { "type": "output" } }');
		const first = startAt("site", "--entities", file("output.json"));
		await see("site/output/", { "pump/record": '{"state":"unknown"}' });
		await kill(first);
		await broker.publish("site/output/lamp", "on", true);
		const second = startAt("site", "--prefix", "pump/");
		await see("site/output/", { lamp: "on" });
		await kill(second);
	});

	it("is never sent a huge message, and obeys the next one", async () => {
		const { length } = bridge.output;
		await broker.publish("balsa/set/pump/note", Buffer.alloc(10 * 256 * 1024));
		await broker.publish("balsa/set/pump/mode", "off");
		await see("balsa/state/", { "pump/mode": "off" });
		assert.doesNotMatch(bridge.output.slice(length), /pump\/note|NO_BROKER/);
	});

	it("lets the topics expire that say that all is well, and no others", async () => {
		await seeOne("balsa/problems", NO_PROBLEM);
		const listener = await broker.client({ protocolVersion: 5 });
		const expiring = new Set<string>();
		listener.on("message", (topic, _, { properties }) => properties?.messageExpiryInterval && expiring.add(topic));
		await listener.subscribeAsync(["balsa/#", "homeassistant/#"]);
		await listener.unsubscribeAsync("balsa/#");
		const expected = [...IDS.map((id) => `board/${id}`), "cluster", "problems", "status"];
		assert.deepEqual(
			[...expiring].sort(),
			expected.map((levels) => `balsa/${levels}`),
		);
		const sensors = Object.values(await broker.retained("homeassistant/#")).map((text) => JSON.parse(text));
		for (const { expire_after, state_topic } of sensors)
			assert.equal(expire_after, expiring.has(state_topic) ? 60 : undefined, state_topic);
	});

	it("repairs what another client publishes on its topics", async () => {
		await broker.publish("balsa/state/pump/mode", "wrong", true);
		await broker.publish("balsa/state/pump/invented", "1", true);
		await see("balsa/state/", { "pump/mode": "auto" });
	});

	it("after its own death removes stale topics, and obeys no command that is retained or was sent meanwhile", async () => {
		await put("pump/old", "1");
		await seeOne("balsa/state/pump/old", "1");
		await broker.publish("balsa/set/pump/mode", "off", true);
		await bridge.until(/set\/pump\/mode: a retained command/);
		await kill(bridge);
		await seeOne("balsa/status", "offline");
		await client.delete("pump/old");
		await put("pump/new", "2");
		await broker.publish("balsa/set/pump/missed", "1");
		await broker.publish("homeassistant/switch/balsa-balsa/key-gone/config", "{}", true);
		await broker.publish("homeassistant/switch/other/lamp/config", "{}", true);
		startBridge();
		await bridge.until(/set\/pump\/mode: a retained command/);
		await broker.publish("balsa/set/pump/mode", "", true);
		await broker.publish("balsa/set/pump/last", "3");
		await see("balsa/state/", { "pump/mode": "auto", "pump/new": "2", "pump/last": "3" });
		await see("homeassistant/switch/balsa-balsa/key-gone/", {});
		await seeOne("homeassistant/switch/other/lamp/config", "{}");
		await seeOne("balsa/status", "online");
	});

	it("publishes everything again to a broker that was killed", async () => {
		await put("pump/old", "1");
		await broker.kill();
		await bridge.until(/NO_BROKER/);
		await client.delete("pump/old");
		await put("pump/new", "2");
		await broker.boot();
		await see("balsa/state/", { "pump/mode": "auto", "pump/new": "2" });
		await seeOne("balsa/status", "online");
		assert.equal(Object.keys(await broker.retained("homeassistant/switch/#")).length, 1);
		await broker.publish("balsa/set/pump/mode", "off");
		await seeOne("balsa/state/pump/mode", "off");
	});

	it("goes on after the death of the Raft leader, and reports that board", async () => {
		const { leader } = await client.get("pump/mode");
		cluster.crash(leader);
		await put("pump/new", "2");
		await broker.publish("balsa/set/pump/mode", "off");
		await see("balsa/state/", { "pump/mode": "off", "pump/new": "2" });
		await seeOne(`balsa/board/${leader}`, '{"isHealthy":false,"role":"silent","problems":["NO_ANSWER"]}');
		await cluster.boot(leader);
	});

	it("tells when the cluster is down, keeps the last values, and drops the commands of that time", async () => {
		await kill(bridge);
		for (const id of IDS) cluster.crash(id);
		bridge = start(broker.url, "--prefix", "pump/", "--timeout", "1000");
		await bridge.until(/UNREACHABLE/);
		await seeOne("balsa/status", "online");
		await seeOne("balsa/cluster", "offline");
		await see("balsa/state/", { "pump/mode": "auto" });
		await refuse("balsa/set/pump/mode", "off", /UNREACHABLE/);
		await Promise.all(IDS.map((id) => cluster.boot(id)));
		await seeOne("balsa/cluster", "online");
		await put("pump/new", "2");
		await see("balsa/state/", { "pump/mode": "auto", "pump/new": "2" });
		for (const id of IDS) cluster.crash(id);
		await seeOne("balsa/cluster", "offline");
		await Promise.all(IDS.map((id) => cluster.boot(id)));
	});

	it("has only the rights of its key, takes no command with --read-only, and says goodbye", async () => {
		await addUser("guest", "read");
		const words = ["--no-discovery", "--timeout", `${WAIT_MS}`];
		const asGuest = [...words, "--secret-file", file("guest.key")];
		const greedy = start(broker.url, ...asGuest, "--topic", "greedy", "--prefix", "");
		const guest = start(broker.url, ...asGuest, "--topic", "guest", "--prefix", "pump/");
		const reader = start(broker.url, ...words, "--topic", "a/reader", "--prefix", "", "--read-only");
		assert.equal(await greedy.ended(), 1);
		assert.match(greedy.output, /FORBIDDEN: .* --prefix/);
		await seeOne("a/reader/state/safe/code", "swordfish");
		await broker.publish("a/reader/set/pump/mode", "off");
		await see("guest/state/", { "pump/mode": "auto" });
		await refuse("guest/set/pump/mode", "off", /FORBIDDEN/, guest);
		assert.deepEqual([await guest.end("SIGTERM"), await reader.end("SIGINT")], [0, 0]);
		assert.deepEqual(await broker.retained("guest/status"), { "guest/status": "offline" });
		assert.deepEqual(await broker.retained("homeassistant/+/balsa-guest/#"), {});
		assert.equal(await get("pump/mode"), "auto");
	});

	it("logs in with a password and a certificate, and ends if the password is wrong or the broker a stranger", async () => {
		const [cert, key] = [file("cert.pem"), file("key.pem")];
		const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 -subj /CN=broker";
		const names = ["-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", cert];
		execFileSync("openssl", [...request.split(" "), ...names], { stdio: "pipe" });
		const secure = await Mosquitto.start(cluster.folder, [
			...[`cafile ${cert}`, `certfile ${cert}`, `keyfile ${key}`, "require_certificate true"],
			`password_file ${passwordFile(cluster.folder, "balsa", "correct horse")}`,
		]);
		brokers.push(secure);
		writeFileSync(file("right"), "correct horse\r\n");
		writeFileSync(file("wrong"), "horse\n");
		const login = (password: string, ...more: string[]) =>
			start(
				secure.url.replace("mqtt", "mqtts"),
				...["--prefix", "pump/", "--username", "balsa", "--password-file", file(password)],
				...["--cert-file", cert, "--key-file", key, ...more],
			);
		const [addKey, [, url, ...options]] = commandsIn("docs/mqtt.md", "mqtts:", {
			"mqtts://broker.local": secure.url.replace("mqtt", "mqtts"),
			bridge: "secure",
			"bridge.key": file("secure.key"),
			"cluster.key": cluster.keyFile,
			"ca.pem": cert,
			"password.txt": file("right"),
		});
		assert.equal((await cluster.balsa(...addKey, "--timeout", `${WAIT_MS}`)).code, 0);
		const right = start(url, ...options, "--cert-file", cert, "--key-file", key);
		const [wrong, wary] = [login("wrong", "--ca-file", cert), login("right")];
		await right.until(/^connected to mqtts:/m);
		await start(secure.url, "--prefix", "pump/").until(/may expect TLS: try mqtts:/);
		assert.deepEqual([await wrong.ended(), await wary.ended()], [1, 1]);
		assert.match(wrong.output, /NO_BROKER: .*Not authorized; check --username/);
		assert.match(wary.output, /NO_BROKER: .*self.signed certificate; check the address, --ca-file/);
	});
});
