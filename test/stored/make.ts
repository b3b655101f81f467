/** Writes the golden files of a release with the code of this checkout: `node test/stored/make.ts COMMIT` (README.md). */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { NO_STATUS } from "../../application/alerts/post.ts";
import { POSTED, TRIAL } from "../../application/alerts/records.ts";
import { outputReading, recordOf } from "../../application/record/value.ts";
import { CLOSE, PUT, REGISTER } from "../../core/command.ts";
import { readSecrets } from "../../core/journal/secret.ts";
import { HIGHEST_LEVEL } from "../../core/level.ts";
import { PROFILE_A, PROFILE_M } from "../../core/limits.ts";
import { OPENING_BYTES, writeOpening } from "../../core/opening.ts";
import { DONE } from "../../core/reasons.ts";
import { RESETS } from "../../core/text/resets.ts";
import { checkedLine } from "../../firmware/board/serial/checked-line.ts";
import { sealOrder } from "../../host/admin/wifi-orders.ts";
import { noteElsewhere } from "../../host/emulator/project.ts";
import Cluster from "../../host/exports/application.ts";
import type { Boards } from "../../host/exports/testing.ts";
import { tokensIn } from "../../host/page/server/share.ts";
import { askPage, tokensFor } from "../../host/testing/page.ts";
import { readSecretFile, writeSecretFile } from "../../platform/node/files/secret-file.ts";
import { ImageFlash } from "../../platform/node/member/image.ts";
import { profileNamed, SMALL_PARTITION_BYTES } from "../../platform/node/member/profile.ts";
import { freePort } from "../../scripts/harness/ports.ts";
import { BenchNode, formatted } from "../../sim/bench/node.ts";
import { Bench, CLUSTER } from "../firmware/board/bench.ts";
import { HostCluster } from "../host/cli/host-cluster.ts";
import { runCommand } from "../host/cli/in-process.ts";
import { Mosquitto } from "../host/mqtt/mosquitto.ts";
import { fill, PROGRAM, Site } from "../release/site.ts";
import { STATE_BYTES_MAX, Tally } from "../sim/tally.ts";
import { TallySite } from "../sim/tally-site.ts";
import { Computer, serialPortOf } from "../site/computer.ts";
import { Dice } from "../site/dice.ts";
import { Golden } from "./golden.ts";
import { METERED, startLatched } from "./latched.ts";
import { networksOf, SAFE_FUSE, startNight, stateAlone } from "./night.ts";
import { checkpointOf, FUSE, memoOf, putUrl, serveOwner, startOwner, stateOf } from "./owner.ts";
import { EXACT, FAILING, UNATTENDED } from "./program.ts";
import { bridge, CLUSTER_ID, derivations, LoneMember, PEERS, servePump, settingsByState } from "./samples.ts";
import { spareFrames, startSpare, WITH_SPARE_PATH } from "./spare-frames.ts";
import { keysOf, startSump } from "./sump.ts";
import { ticketFiles } from "./tickets.ts";
import {
	askCable,
	eventsOf,
	OWN_RADIO,
	PHASES,
	passOn,
	REMIND_MS,
	SECOND_NETWORK,
	serveWell,
	wordedEventsOf,
} from "./well.ts";
import { wireLines } from "./wire/wire.ts";

const DAY_MS = 86_400_000;
const golden = new Golden(`commit-${process.argv[2]}`);
const path = (name: string) => golden.path(name);
using scratch = mkdtempDisposableSync(join(tmpdir(), "balsa-golden-"));
const data = scratch.path;

function keep(name: string, content: Uint8Array | string | object): void {
	const isPlain = content instanceof Uint8Array || typeof content === "string";
	const bytes = isPlain ? content : `${JSON.stringify(content, null, "\t")}\n`;
	writeFileSync(path(name), name.endsWith(".gz") ? gzipSync(bytes, { level: 9 }) : bytes, { flag: "wx" });
}

/** Keeps the settings of all boards and the flash of all members, for `loadBoards`. */
function keepBoards(name: string, { boards: { all, clients } }: Site): void {
	const settings = [...all, ...clients].map(({ chip, id }) => [id, Object.fromEntries(chip.nvs)]);
	keep(`${name}-settings.json`, Object.fromEntries(settings));
	for (const { chip, id } of all) keep(`${name}-${id}.flash.gz`, chip.flash.bytes);
}

/** Runs the real command beside the boards. */
async function balsa(boards: Boards, ...words: string[]): Promise<void> {
	const { cluster, members } = boards.all[0].chip.config;
	const computer = new Computer(boards.network, new Dice(boards.nowMs, "computer"));
	Object.assign(computer.environment, {
		BALSA_CLUSTER: members.replace(/,|$/g, ":7000$&"),
		BALSA_CLUSTER_ID: cluster,
		BALSA_WIFI_PASSWORD: boards.network.password,
	});
	const call = computer.start(words);
	await boards.until(() => call.exitCode !== undefined, 120_000);
	assert.equal(call.exitCode, 0, call.errors);
}

/** Gives a cluster users, leases, a snapshot, each kind of command behind it, and another key. */
async function live(lone: LoneMember): Promise<void> {
	let key = path("first.key");
	const balsa = async (...words: string[]) => {
		const { code, error, out } = await lone.balsa(key, ...words);
		assert.equal(code, 0, error);
		return out.trim();
	};
	const keepMember = async (name: string) => {
		const latest = await lone.content(key);
		keep(`${name}.json.gz`, { latest, earlier: await lone.content(key, 10) });
		keep(`${name}.flash.gz`, readFileSync(join(data, "1.flash")));
	};
	await balsa("user", "add", "door", path("door-first.key"), "--rights", "read,write", "--prefix", "door/");
	await balsa("user", "add", "meter", path("meter-first.key"));
	const leases = [await balsa("lease", "grant", "7200"), await balsa("lease", "grant", "7201")];
	for (let at = 0; at < 12; at++) await balsa("put", `room-${at % 9}`, `${at} °C`, "--lease", leases[at % 2]);
	await balsa("put", "door/1", "open");
	await balsa("put", "empty", "");
	await balsa("put", "--hex", "ff00fe", "000a80ff");
	await balsa("put", "long", "long ".repeat(100));
	await balsa("delete", "room-8");
	const { snapshots } = lone.member.running;
	const { taken } = snapshots;
	snapshots.take();
	while (snapshots.taken === taken) await balsa("put", "count", "before the snapshot");

	await balsa("put", "room-0", "behind it", "--lease", await balsa("lease", "grant", "7202"));
	await balsa("cas", "colour", "0", "blue");
	writeFileSync(join(data, "txn"), 'value("colour") = "blue"\n\nput colour green\ndel room-2 room-5\n\nput lost 1\n');
	await balsa("txn", join(data, "txn"));
	await balsa("delete", "--prefix", "coun");
	await balsa("lease", "revoke", leases[1]);
	await balsa("compact", "5");
	await balsa("secret", "rotate", path("second.key"));
	await keepMember("rotating");

	key = path("second.key");
	await balsa("secret", "retire");
	await balsa("user", "rotate", "door", path("door-second.key"));
	await balsa("user", "add", "keeper", path("keeper-second.key"), "--rights", "admin");
	await balsa("backup", path("rotated.balsa"));
	await keepMember("rotated");

	await balsa("put", "fresh", "12.5", "--lease", await balsa("lease", "grant", "60"));
	await sleep(5000);
	await balsa("backup", path("expiring.balsa"));
}

async function keepComputer(): Promise<void> {
	// As `openssl rand -hex 32` writes it: without an id.
	writeFileSync(path("first.key"), `${randomBytes(32).toString("hex")}\n`);
	const identity = ["--id", "1", "--peers", PEERS, "--cluster-id", CLUSTER_ID];
	assert.equal((await runCommand(["format", ...identity, "--data", data, "--secret-file", path("first.key")])).code, 0);
	await LoneMember.run(data, live);

	tokensIn(path("links.json"));
	noteElsewhere({ folder: path("cluster"), profile: "A" }, "/srv/boards");
	keep("derivations.json", derivations());
	keep("wire.txt", `${wireLines().join("\n")}\n`);
}

/** A member with simulated pins leaves the job to a real one. */
async function keepServed(): Promise<void> {
	const hosts = await HostCluster.start(3, 0, [profileNamed("A")]);
	for (const id of [1, 2]) hosts.crash(id);
	const served = servePump(hosts.folder, hosts.address(1));
	const member = { id: 2, data: hosts.folder, peers: [{ id: 2, address: "127.0.0.1", port: hosts.port(2) }] };
	const real = new Cluster({ member });
	real.lead("pump");
	await served.until(/leaves the job/);
	keep("1.flash.jobs", readFileSync(join(hosts.folder, "1.flash.jobs")));
	served.child.kill();
	await Promise.all([served.ended(), real.stop()]);
	hosts.stop();
}

async function keepRetained(): Promise<void> {
	const broker = await Mosquitto.start(data);
	const running = bridge(broker.url, CLUSTER_ID, await freePort());
	while (!(await broker.retained("balsa/#"))["balsa/cluster-id"]) await sleep(100);
	running.child.kill();
	await running.ended();
	keep("retained.json", await broker.retained("balsa/#"));
	await broker.kill();
}

/** A board that was set up on its console, and one that still waits for its key. */
function keepEsp32(): void {
	keep("esp32-states.json", settingsByState());
	const waiting = new Bench(1);
	waiting.type(waiting.chips[0], `wifi barn "correct horse"\rformat ${CLUSTER} 1 1=192.168.1.11`);
	for (const [name, { chips }] of Object.entries({ esp32: new Bench(1).form(), waiting })) {
		keep(`${name}-settings.json`, Object.fromEntries([...chips[0].nvs].filter(([, value]) => value !== "")));
		keep(`${name}.flash.gz`, chips[0].flash.bytes);
	}
}

async function keepApplication(): Promise<void> {
	// The longest lease, so that a test can tell whether a lease was revoked or has expired.
	const seconds = 300;
	const site = await Site.start({ boards: { clients: { program: PROGRAM, prefix: "sensors/" } } });
	await site.run(101, ({ add, cluster }) => add(cluster, "sensors/pulses", 5));
	await site.run(1, async (kit) => {
		const { add, cluster, lastKnown, Queue, share } = kit;
		const queue = new Queue(cluster, "jobs", { seconds });
		for (const value of ["finished", "held", "grün"]) await queue.push(value);
		await (await queue.take()).finish({ add: { done: 1 } });
		await queue.take();
		await add(cluster, "stock", -3);
		cluster.lead("pump", { ...site.job(kit), seconds });
		share(cluster, "fuse", { ...site.job(kit), total: 32, amount: 20, seconds });
		lastKnown(cluster, "settings/");
		await cluster.put("settings/heat", "on");
	});
	// Board 1 saves its last known values before the last item.
	await site.boards.advance(30_000);
	await site.run(2, ({ cluster, Queue }) => new Queue(cluster, "jobs").push(Uint8Array.of(0, 255)));
	await site.run(101, ({ cluster }) => cluster.sleep(60_000));
	keepBoards("application", site);
}

async function keepUnattended(): Promise<void> {
	const site = await Site.start(UNATTENDED);
	const { boards } = site;

	for (const board of boards.all) board.type("spare 6");
	site.board(2).type("ip 192.168.1.12 255.255.255.0 192.168.1.1 192.168.1.53");
	await boards.until(() => site.board(FAILING).isAsleep);
	site.board(FAILING).cutPower();
	await boards.advance(1000);
	site.board(2).powerOn();
	await boards.advance(15_000);

	// A client with a slow link loses against a member, and loses its power while its receipt holds a ticket.
	let isCounting = true;
	site.board(102).setLink({ delayMs: 100 });
	for (const id of [2, 102])
		await site.run(id, ({ add, cluster }) => {
			const count = async () => {
				while (isCounting) await add(cluster, "sensors/pulses");
			};
			void count();
		});
	await boards.until(() => boards.all.every(({ cluster }) => cluster.get("sensors/receipt/c102")?.startsWith("?")));
	site.board(102).cutPower();
	isCounting = false;
	await boards.advance(5000);

	await site.run(2, async ({ cluster, delay, Queue }) => {
		const [failing, jobs] = ["failing", "jobs"].map((name) => new Queue(cluster, name));
		const worker = failing.work(() => Promise.reject(new Error("on purpose")), { tries: 1 });
		await failing.push("set aside");
		await delay(5000);
		worker.close();
		await jobs.push("taken twice");
		for (let take = 0; take < 2; take++) await (await jobs.take()).release();
	});
	await site.run(1, (kit) => kit.cluster.lead("pump", { ...site.job(kit), ...EXACT }));
	await site.run(101, ({ cluster }) => cluster.put("sensors/cellar", "12.5", { ttlSeconds: 100 }));
	await site.run(2, ({ cluster, Queue }) => new Queue(cluster, "door").push("open", { ttlSeconds: 3600 }));
	// Member 2 has all this in its snapshot, and the others in their logs.
	await site.run(2, ({ cluster }) => cluster.put("settings/heat", "on"));
	site.board(2).inside(() => site.board(2).member?.snapshots.take());
	await boards.advance(25_000);

	// The power fails between a crash and the boot that reads its error.
	const { chip } = site.board(3);
	chip.crash = () => chip.cutPower();
	void site.order(3, () => {
		// The real stack would put paths of this computer into the golden file.
		throw Object.assign(new Error("on purpose"), { stack: "Error: on purpose\n at main (main.js:12)" });
	});
	await boards.until(() => !chip.isOn);
	keepBoards("unattended", site);
	keep("spare-frames.json", await spareFrames(await startSpare()));
}

async function keepOwner(): Promise<void> {
	const { boards, posts, site } = await startOwner();
	const posted = (state: string) => boards.until(() => posts.at(-1)?.state === state, 400_000);

	await putUrl(site, "problems");
	await putUrl(site, "alive");
	for (const id of [1, 2, 3]) await site.run(id, serveOwner);
	const tokens = await tokensFor(boards, site.board(2));
	await posted("alive");
	await site.put(TRIAL, "problems");
	await posted("trial");
	await site.put("alarm", "41 °C");
	await posted("begun");
	await site.run(2, ({ cluster }) => cluster.delete("alarm"));
	await posted("ended");
	await site.put("alarm", "41 °C");
	await posted("begun");
	await site.put("pump/mode", "auto");
	const state = await stateOf(site, tokens[0]);
	keep("owner.json", { tokens, state, posts });

	await site.put("fuse/total", "24");
	await site.run(1, ({ cluster, fairShare }) => fairShare(cluster, "fuse", { ...FUSE, onAmount() {} }));
	// Of three takes, only the last one is a failure.
	await site.run(2, async ({ cluster, delay, Queue }) => {
		const queue = new Queue(cluster, "jobs");
		await queue.push("failed once");
		for (let take = 0; take < 2; take++) {
			const item = await queue.take();
			await delay(5000);
			await item.release();
		}
		const worker = queue.work(() => Promise.reject(new Error("on purpose")));
		await delay(700);
		worker.close();
	});
	await site.run(2, ({ cluster }) => cluster.put("cellar", "12.5", { ttlSeconds: 60 }));
	await boards.until(() => boards.all.every((board) => checkpointOf(board) % 2 === 1), 120_000);
	// After a snapshot, only its odd checkpoint tells that the lease has values.
	for (const board of boards.all) board.inside(() => board.member?.snapshots.take());
	await boards.advance(3000);
	keepBoards("owner", site);
}

/** A journal of the size that `--flash 4` gives it. */
function keepSmall(): void {
	const flash = formatted(new ImageFlash(undefined, SMALL_PARTITION_BYTES), PROFILE_A, { level: HIGHEST_LEVEL });
	const node = new BenchNode(flash, PROFILE_A);
	node.start().lead();
	node.propose(REGISTER);
	node.settle();
	// So many writes wrap the log.
	for (let count = 1; count <= 1500; count++) {
		node.propose(PUT, Buffer.from(`${count % 10}`), Buffer.from(`${count}`.padStart(256)));
		node.settle();
	}
	keep("small.flash.gz", flash.bytes);
}

async function keepWell(): Promise<void> {
	const { boards, posts, site } = await startOwner(WITH_SPARE_PATH);
	const board = site.board(2);
	const [secret] = readSecrets(board.chip.flash);

	const channel = checkedLine(["1", "", "channel"]);
	const order = checkedLine(["2", "", "offer", sealOrder(secret, ...Object.values(SECOND_NETWORK)).toHex()]);
	keep("wifi.json", { channel: [channel, await askCable(boards, channel)], ...(await passOn(order)) });

	keepBoards("radio", await Site.start(OWN_RADIO));

	/** Raises an alarm of the site until its post has this mark. After a boot, only the store knows of it. */
	async function raise(name: string, mark: string, waitMs = 0): Promise<void> {
		await site.put(`site/${name}`, "41 °C");
		await boards.advance(waitMs);
		await boards.until(() => board.cluster.get(POSTED)?.includes(`${mark}0 ALARM ${name}`), 2 * REMIND_MS);
		await site.run(2, ({ cluster }) => cluster.delete(`site/${name}`));
	}

	await putUrl(site, "problems");
	for (const { chip, id } of boards.all) {
		chip.type(Buffer.from(`${order}\r`));
		site.mains.set(id, serveWell);
		await site.run(id, serveWell);
	}
	const tokens = await tokensFor(boards, board);
	const look = () => stateOf(site, tokens[0]);
	await raise("seen", "+");
	const seen = `${(await look()).uptimeMs}`;
	assert.equal((await askPage(boards, board, "POST /seen", { token: tokens[1], seen })).status, 200);
	await raise("twice", "*");
	// The second reminder comes after a day, which would take long to simulate.
	for (const each of boards.all) {
		each.chip.nvs.set("alertsClock", `${Number(each.chip.nvs.get("alertsClock")) + DAY_MS}`);
		each.powerOn();
	}
	await boards.advance(15_000);
	await raise("twice", "#");
	await raise("once", "*");
	await boards.usePage(board, { "pump/reset": "PRESS", "pump/prime": "PRESS" });

	// The holder dies with an alarm of its own, which stays as last known.
	await site.run(1, ({ alarm, cluster }) => alarm(cluster, "own", "wet"));
	await boards.advance(10_000);
	site.board(1).cutPower();
	await boards.advance(40_000);
	const state = await look();
	site.board(1).powerOn();
	await boards.advance(120_000);

	await site.put("fuse/total/L2", "24");
	await site.run(3, ({ cluster, fairShare }) =>
		fairShare(cluster, "fuse", { ...PHASES, uses: ["L1", "L2"], onAmount() {} }),
	);
	await raise("küche", "+", REMIND_MS - 50_000);
	keepBoards("well", site);
	const record = outputReading(board.cluster.get("pump/record"));
	keep("well.json", { tokens, state, posts, events: eventsOf(board), record });

	await site.put("alarms", "11");
	await boards.advance(150_000);
	assert.ok(board.cluster.get(`${POSTED}/5`));
	keepBoards("crowded", site);

	// The power fails in the program's last try, in which it has noted its calls.
	await site.run(2, ({ cluster }) => cluster.delete("alarms"));
	for (let crash = 0; crash < 4; crash++) {
		for (const { chip } of boards.all) chip.crash();
		await boards.advance(10_000);
	}
	assert.ok(board.chip.nvs.get("page1"));
	keepBoards("crashing", site);
}

async function keepNight(): Promise<void> {
	const { boards, posts, site } = await startNight();
	const board = site.board(2);
	const [secret] = readSecrets(board.chip.flash);
	await putUrl(site, "problems");
	for (const each of boards.all) each.powerOn();
	await boards.advance(20_000);

	// The boards seal the URL again when they switch to the new key.
	const [first, second] = ["first.key", "second.key"].map((name) => join(data, name));
	writeSecretFile(first, secret);
	await balsa(boards, "secret", "rotate", second, "--secret-file", first);
	await balsa(boards, "secret", "retire", "--secret-file", second);
	const next = readSecretFile(second);
	const tokens = await tokensFor(boards, board);
	const look = () => stateOf(site, tokens[0]);

	// The router's outage is one event of all boards.
	boards.setWifi(false);
	await boards.advance(400_000);
	boards.setWifi(true);
	await boards.advance(180_000);

	// The meter's fault ends without a reading, so its event has no text.
	const metered = { ...SAFE_FUSE, tolerance: 1, onAmount() {} };
	const load = await site.run(3, ({ cluster, fairShare }) => fairShare(cluster, "fuse", metered));
	await boards.advance(120_000);
	await site.run(3, () => load.close());
	await boards.advance(120_000);

	const order = sealOrder(next, boards.network.name, "the router's next password").toHex();
	for (const { chip } of boards.all) chip.type(Buffer.from(`${checkedLine(["2", "", "offer", order])}\r`));

	// Begins, a reminder and ends all count against the limit of posts.
	await site.put("alarm/pit", "full");
	await boards.until(() => posts.some(({ reminder }) => reminder), 240_000);
	for (let at = 0; at < 14; at++) {
		await site.put(`alarm/door ${at}`, "open");
		await boards.advance(5000);
		await site.run(2, ({ cluster }) => cluster.delete(`alarm/door ${at}`));
	}
	await boards.advance(120_000);
	const [state, events] = [await look(), eventsOf(board)];
	keepBoards("night", site);

	// The power fails while a post has no answer.
	for (const { chip } of boards.all) chip.server.answer = () => NO_STATUS;
	await site.put("alarm/cellar", "wet");
	await boards.until(() => boards.all.some((each) => memoOf(each).unanswered), 3_600_000);
	keepBoards("unanswered", site);

	// Two changes by an automation have each caused a try in vain. Then a person changes the control on the page.
	for (const { chip } of boards.all) chip.server.answer = () => 200;
	const crashes = () => boards.all.every(({ chip }) => chip.nvs.get("crashRevision"));
	const write = (value: string) => boards.wait(board.cluster.put("speed", value));
	await write("0");
	for (const retries of ["1", "2"]) {
		await boards.until(() => crashes() && board.cluster.isReady, 120_000);
		await boards.advance(10_000);
		for (const value of ["1", "0"]) await write(value).then(() => boards.advance(200));
		await boards.until(() => boards.all.every(({ chip }) => chip.nvs.get("retries") === retries), 120_000);
		await boards.advance(15_000);
	}
	assert.ok(crashes());
	keepBoards("left-out", site);
	await boards.usePage(board, { speed: "3" });
	await boards.advance(500);
	keepBoards("changed", site);

	await boards.advance(60_000);
	// A board without a majority admits only a token that it has checked since its boot.
	await look();
	const networks = networksOf(board);
	const alone = await stateAlone(boards, tokens[0]);
	const { probe } = await spareFrames(await startSpare(WITH_SPARE_PATH));
	keep("night.json", { tokens, state, stateAlone: alone, posts, events, networks, probe });
}

/** Board 3 keeps its power while `balsa adopt` replaces it. */
async function keepReplaced(): Promise<void> {
	const { boards, site } = await startOwner({ ...WITH_SPARE_PATH, key: false });
	await site.run(3, ({ cluster, fairShare }) => fairShare(cluster, "fuse", { ...SAFE_FUSE, onAmount() {} }));
	const successor = boards.addBlank(40);
	successor.powerOn();
	await balsa(boards, "adopt", serialPortOf(successor), "--ssid", boards.network.name, "--replace", "3");
	assert.equal(site.board(3).chip.nvs.get("replaced"), "1");
	keepBoards("replaced", site);
}

/** The log ends with a late copy of a write, whose client has registered and closed its session since. */
function keepLateCopy(): void {
	const flash = formatted(new ImageFlash(), PROFILE_M, { level: HIGHEST_LEVEL });
	const node = new BenchNode(flash, PROFILE_M);
	const put = (value: string, since: number) => {
		node.openSession(1);
		node.useSession(since, node.command.sequence);
		node.propose(PUT, Buffer.from("door"), Buffer.from(value));
		node.settle();
	};
	node.start().lead();
	put("shut", node.member.raft.appliedIndex);
	const offer = node.member.raft.appliedIndex;
	// An opening without a command is a registration.
	const opening = new Uint8Array(OPENING_BYTES);
	writeOpening(opening, 2, 1);
	node.replica.propose(opening, 0, OPENING_BYTES);
	node.useSession(offer, node.command.sequence);
	node.propose(CLOSE);
	put("open", offer);
	assert.deepEqual([node.member.raft.appliedIndex, node.member.store.revision], [offer + 3, 1]);
	keep("late-copy.flash.gz", flash.bytes);
}

async function keepSump(): Promise<void> {
	const { boards, jobs, posts, site } = await startSump();
	const board = site.board(2);
	const name = `sump-level-${board.member?.raft.configuration.level}`;

	await putUrl(site, "problems");
	for (const each of boards.all) each.powerOn();
	await boards.advance(20_000);
	await site.run(1, () => jobs.get(1)?.setFault("no flow at 41 °C"));
	for (let cut = 0; cut < 5; cut++) {
		site.board(3).powerOn();
		await boards.advance(20_000);
	}
	await site.run(2, async ({ add, cluster }) => {
		await add(cluster, "litres", 1200);
		await cluster.put("küche/mode", Uint8Array.of(0, 255));
		await cluster.put("depth", "12.5", { ttlSeconds: 3600 });
		await cluster.put("alarm/pit", "full");
		await cluster.put("site/cellar", "wet");
	});
	await boards.advance(120_000);
	keepBoards(name, site);
	keep(`${name}.json`, { keys: keysOf(board), posts, events: eventsOf(board) });

	// The store has no room for an alarm of the site, and the power fails while its post has no answer.
	await site.run(2, ({ cluster }) => fill(cluster));
	for (const { chip } of boards.all) chip.server.answer = () => NO_STATUS;
	await site.run(2, ({ alarm, cluster }) => alarm(cluster, "flood", "3 cm", { site: true }));
	await boards.until(() => memoOf(board).unanswered && memoOf(board).unstored?.length);
	keepBoards("full", site);
}

function keepTally(): void {
	const site = new TallySite({ level: HIGHEST_LEVEL, machine: () => new Tally(STATE_BYTES_MAX.A) });
	const send = () => site.end(site.begin(0, DONE, PROFILE_A.commandBytes));
	while (!site.world.nodes.every((node) => node.replica?.member?.snapshots.taken)) send();
	for (let behind = 0; behind < 20; behind++) send();
	const { checksum, revision } = site.settle();
	for (const { flash, id } of site.world.nodes) keep(`tally-${id}.flash.gz`, flash.bytes);
	keep("tally.json", { checksum, revision });
}

function keepTickets(): void {
	for (const [name, content] of Object.entries(ticketFiles())) keep(name, content);
}

async function keepLatched(): Promise<void> {
	const { boards, made, site } = await startLatched();
	const board = site.board(2);
	const raise = (name: string, text?: string) => site.run(2, ({ alarm, cluster }) => alarm(cluster, name, text));
	await putUrl(site, "problems");
	for (const each of boards.all) each.powerOn();

	// Board 3 browns out in five episodes, and then runs until only their count is left.
	for (let episode = 0; episode < 5; episode++) {
		await boards.advance(620_000);
		site.board(3).chip.boot(RESETS.indexOf("brown-out"));
	}
	await boards.until(() => site.board(3).chip.nvs.get("restarts") === "0", 3_700_000);

	// An alarm returns, and then stands for long.
	for (const text of ["full", undefined, "full", undefined, "full", undefined, "full"]) {
		await raise("pit", text);
		await boards.advance(60_000);
	}
	const counts = () => memoOf(board).pace?.[4].split(" ") ?? [];
	const before = counts();
	await boards.until(() => counts().length > before.length, 1_200_000);
	const longCount = counts().at(-1);

	// A person has ended an alarm, which has returned since.
	await raise("küche", "wet");
	await site.put("balsa/reset", "2 küche");
	await boards.advance(30_000);
	await raise("küche", "wet again");

	// The meter has written once, and its value is gone.
	await site.put("fuse/total", "24");
	const load = await site.run(1, ({ cluster, fairShare }) => fairShare(cluster, "fuse", { ...METERED, onAmount() {} }));
	await boards.until(() => board.cluster.get("fuse/.seen") !== undefined);
	await site.run(1, () => load.close());
	await site.run(2, ({ cluster }) => cluster.delete("fuse/total"));

	for (const id of [1, 2, 3]) await site.run(id, () => made.get(id)?.pump.setFault("burst pipe", "pipe"));
	await site.run(2, () => made.get(2)?.pump.setFault('41 °C at the "seal"'));
	await site.put("settings/heat", "on");
	await boards.advance(120_000);
	assert.match(`${board.cluster.get(POSTED)}`, /0 JOB_FAULT pump/);

	// The power fails between the announcement of the fan's start and its pin.
	void site.order(2, ({ cluster }) => cluster.put("fan/mode", "on"));
	await boards.until(() => recordOf(board.cluster.get("fan/record"))?.state === "starting");
	keepBoards("latched", site);
	keep("latched.json", { events: wordedEventsOf(board), longCount });
}

mkdirSync(path(""));
for (const story of [
	keepComputer,
	keepServed,
	keepRetained,
	keepEsp32,
	keepSmall,
	keepLateCopy,
	keepTally,
	keepTickets,
])
	await story();
for (const story of [
	keepApplication,
	keepUnattended,
	keepOwner,
	keepWell,
	keepReplaced,
	keepNight,
	keepSump,
	keepLatched,
])
	await story();
