/** The page that simulated boards serve. test/boards/site has the browser, and the driver on lwIP. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { decode, encode } from "dns-packet";
import { LINKS_KEY, type State } from "../../../../application/page/protocol.ts";
import { boardPage } from "../../../../host/build/site-files.ts";
import type { Board } from "../../../../host/testing/board.ts";
import { Boards, type BoardsOptions } from "../../../../host/testing/boards.ts";
import type { Datagram } from "../../../../host/testing/esp32/air.ts";
import type { PageClient } from "../../../../host/testing/esp32/page-port.ts";
import { MDNS_GROUP, MDNS_PORT } from "../../../../host/testing/esp32/radio.ts";
import { askPage, tokensFor } from "../../../../host/testing/page.ts";
import { Random } from "../../../../sim/random.ts";
import { temporaryFolder } from "../../../folders.ts";

const PROGRAM = join(import.meta.dirname, "main.js");

describe("the page of simulated boards", () => {
	let boards: Boards;
	let one: Board;
	let read: string;
	let write: string;
	const ask = (token: string, board = one) => askPage(boards, board, "GET /state", { token });
	const state = async (board = one): Promise<State> => JSON.parse((await ask(read, board)).text);
	const connect = (board = one) => board.chip.radio.page.connect() ?? assert.fail("no slot is free");
	const put = (key: string, value: string) => boards.wait(one.cluster.put(key, value));

	async function control(key: string, value: string, token = write, ageMs = 0): Promise<string> {
		const seen = `${(await state()).uptimeMs - ageMs}`;
		const { status, text } = await askPage(boards, one, "POST /control", { token, key, value, seen });
		return `${status} ${text}`;
	}

	async function start(options: Partial<BoardsOptions> = {}): Promise<void> {
		boards = await Boards.start({ program: PROGRAM, rule: (all) => all.high(4).length <= 1, ...options });
		[one] = boards.all;
		await boards.until(() => boards.high(4).length === 1);
		[read, write] = await tokensFor(boards, one);
		await boards.advance(3000);
	}

	async function startWith(text: string, options: Partial<BoardsOptions> = {}): Promise<void> {
		using folder = temporaryFolder();
		const imports =
			'import Cluster from "balsa"; import { servePage } from "balsa/page"; const cluster = new Cluster();';
		const program = join(folder.path, "main.js");
		writeFileSync(program, imports + text);
		boards = await Boards.start({ program, ...options });
		[one] = boards.all;
		await boards.advance(8000);
	}

	it("shows the entities, the holder, the members and their alarms, on each board", async () => {
		await start();
		await put("secret", "not for the page");
		await put("alarm", "wet");
		await boards.advance(4000);
		for (const board of boards.all) {
			const { entities, mayWrite, members, name, problems } = await state(board);
			assert.deepEqual([name, mayWrite], ["pump", false]);
			assert.deepEqual(
				entities.map(({ key, value }) => `${key} ${value}`),
				["pump/mode auto", "pump/speed 40", "pump/source undefined", "pump/note undefined"],
			);
			assert.equal(entities[0].holder, `board ${boards.high(4)[0].id}`);
			assert.deepEqual(members.slice(1), [
				{ id: 2, name: "<b>Roof</b>", address: "192.168.1.12" },
				{ id: 3, address: "192.168.1.13" },
			]);
			assert.deepEqual(
				problems.map(({ board: id, code }) => `${code} ${id}`),
				["ALARM 1", "ALARM 2", "ALARM 3"],
			);
		}
	});

	it("names an etcd client behind which the boards wait", async () => {
		await start();
		const { store } = one.member ?? assert.fail();
		await boards.wait(one.cluster.put("probe", "", { ttlSeconds: 300 }));
		await boards.advance(1000);
		store.view.get(Buffer.from("probe"), 0, 5, 0);
		await boards.wait(one.cluster.put(`pump/${store.view.found.lease.toString(16)}`, "", { ttlSeconds: 300 }));
		// The boards join the queue again, behind that key.
		for (const board of boards.all) board.cutPower();
		for (const board of boards.all) board.powerOn();
		await boards.advance(30_000);
		assert.deepEqual([boards.high(4).length, (await state()).entities[0].holder], [0, "an etcd client"]);
	});

	it("changes only declared entities, within their limits, and only in time", async () => {
		await start();
		const values = await boards.usePage(one, { "pump/mode": "off", "pump/source": "rain & snow = 💧" });
		assert.deepEqual([values["pump/mode"], values["pump/source"], boards.high(4)], ["off", "rain & snow = 💧", []]);
		await boards.wait(boards.all[1].cluster.put("pump/speed", "7", { ephemeral: true }));
		const revision = () => one.inside(({ side }) => side.applied);
		const before = revision();
		assert.match(await control("pump/mode", "auto", read), /^403 This link changes no value/);
		assert.match(await control("pump/mode", "on"), /^409 send one of auto, off/);
		assert.match(await control("pump/speed", "101"), /^409 send a number from 0 to 100/);
		assert.match(await control("pump/speed", "0".repeat(600)), /^409 VALUE_TOO_LARGE/);
		assert.match(await control("pump/speed", "50"), /^409 a board owns this key/);
		assert.match(await control("pump/note", "x"), /^409 .*sensor/);
		for (const key of ["secret", "boards", "constructor", LINKS_KEY, ""])
			assert.match(await control(key, "on"), /^409 the program has no such entity/);
		for (const ageMs of [12_000, -5000, Number.NaN])
			assert.match(await control("pump/mode", "auto", write, ageMs), /too late/);
		assert.equal(revision(), before);
	});

	it("gives nothing for a wrong or a revoked token, also on a board that lags behind", async () => {
		await start();
		for (const token of ["", "null", read.slice(1), `${read}0`, read.toUpperCase()])
			assert.equal((await ask(token)).status, 403);
		const follower = boards.all.find(({ member }) => member?.raft.leader !== member?.raft.self) as Board;
		const other = boards.all.find((board) => board !== follower) as Board;
		follower.setLink({ delayMs: 400 });
		await boards.wait(other.cluster.put(LINKS_KEY, "another"));
		assert.notEqual(follower.cluster.get(LINKS_KEY), "another");
		assert.equal((await ask(write, follower)).status, 403);
		boards.heal();
		await boards.wait(other.cluster.delete(LINKS_KEY));
		assert.deepEqual([(await ask(write, other)).status, (await ask("", other)).status], [403, 403]);
	});

	it("serves only the static page without a majority, and all again afterwards", async () => {
		await start();
		boards.split(one);
		await boards.advance(1000);
		assert.equal((await ask(read)).status, 503);
		await boards.advance(10_000);
		const startMs = boards.nowMs;
		assert.deepEqual([(await ask(read)).status, (await ask("")).status], [503, 503]);
		assert.ok(boards.nowMs - startMs < 500);
		const client = connect().send("GET / HTTP/1.1\r\n");
		await boards.until(() => client.phase === "whole", 1000);
		assert.equal(`${gunzipSync(client.reply.subarray(client.reply.indexOf("\r\n\r\n") + 4))}`, boardPage());
		boards.heal();
		assert.equal((await boards.usePage(one))["pump/mode"], "auto");
	});

	it("answers through an election, and after a power cut of all boards", async () => {
		await start();
		const leader = boards.all.find(({ member }) => member?.raft.leader === member?.raft.self) as Board;
		leader.cutPower();
		const other = boards.all.find(({ isOn }) => isOn) as Board;
		await boards.advance(1000);
		assert.equal((await ask(read, other)).status, 200);
		for (const board of boards.all) board.powerOn();
		await boards.advance(10_000);
		assert.equal((await ask(read)).status, 200);
	});

	async function fill(): Promise<void> {
		await assert.rejects(async () => {
			for (let count = 0; ; count++) await put(`filler/${count}`, "x");
		}, /NO_SPACE/);
	}

	it("takes a change into the spare room of a full store, which the program still cannot use", async () => {
		await start();
		await fill();
		assert.equal(await control("pump/speed", "50"), "200 ");
		assert.equal(one.cluster.get("pump/speed"), "50");
		await assert.rejects(put("more", "x"), /NO_SPACE/);
	});

	it("says that a store without spare room has not taken a change", async () => {
		await start();
		for (const { member } of boards.all) delete member?.store.keys.hasSpare;
		await fill();
		assert.match(await control("pump/speed", "50"), /^409 NO_SPACE/);
	});

	it("ends a silent connection after two seconds, and one that takes no reply after ten", async () => {
		await start();
		const clients = [connect(), connect().send("GET /sta"), connect().send("GET / HTTP/1.1\r\n")];
		clients[2].isStalled = true;
		assert.equal((await ask(read)).status, 200);
		await boards.until(() => clients[0].phase === "gone" && clients[1].phase === "gone", 2200);
		assert.equal(clients[2].phase, "open");
		await boards.until(() => clients[2].phase === "gone", 8200);
	});

	it("answers for its name while it serves the page, and can serve it again", async () => {
		await start();
		const heard: Datagram[] = [];
		boards.network.devices.push({ hear: (datagram) => heard.push(datagram), run() {} });
		async function resolve(fromPort: number, type: "A" | "AAAA") {
			heard.length = 0;
			const bytes = encode({ questions: [{ name: "pump.local", type }] });
			boards.network.send({ from: 1, fromPort, to: MDNS_GROUP, toPort: MDNS_PORT, bytes });
			await boards.advance(1100);
			const answers = heard.filter(({ toPort }) => toPort === fromPort).map((each) => decode(Buffer.from(each.bytes)));
			return answers
				.flatMap((each) => each.answers?.map((a) => a.type === "A" && `${a.name} ${a.data} ${a.ttl}`))
				.sort();
		}
		one.cutPower();
		const living = ["pump.local 192.168.1.12 10", "pump.local 192.168.1.13 10"];
		assert.deepEqual([await resolve(40_000, "A"), await resolve(MDNS_PORT, "AAAA")], [living, living]);
		one = boards.all[1];
		await put("serve", "no");
		await boards.advance(1000);
		assert.deepEqual([await resolve(40_000, "A"), one.chip.radio.page.isOpen], [[], false]);
		for (const value of ["yes", "no", "yes", "no", "yes"]) {
			await put("serve", value);
			if (value === "yes") assert.equal((await boards.usePage(one))["pump/mode"], "auto");
		}
		// One record for writes, and three for reads.
		assert.equal(
			one.inside(({ calls }) => calls.link.client?.attempts.calls.length),
			4,
		);
	});

	it("keeps the job and the leader while twenty clients send for ten minutes, on a lossy link", async () => {
		await start();
		const [holder] = boards.high(4);
		const term = holder.member?.raft.term;
		const random = new Random(5);
		const clients: (PageClient | undefined)[] = new Array(20).fill(undefined);
		const counts = new Map<string, number>();
		const lines = () => [
			`GET /state?token=${read}`,
			`POST /control?token=${write}&key=pump/speed&value=${random.below(100)}&seen=${holder.chip.uptimeMs}`,
			"GET /state?token=wrong",
			"GET /",
			"",
		];
		holder.setLink({ loss: 0.05 });
		await boards.pass(() => {
			assert.deepEqual([holder.pin(4), holder.member?.raft.term], [1, term]);
			const at = random.below(clients.length);
			const client = clients[at];
			if (client?.phase === "open") return false;
			const status = `${client?.reply.subarray(9, 12) ?? ""}`;
			counts.set(status, (counts.get(status) ?? 0) + 1);
			if (client) client.phase = "gone";
			clients[at] = holder.chip.radio.page.connect()?.send(`${lines()[random.below(5)]} HTTP/1.1\r\n`);
			return false;
		}, 600_000);
		assert.ok(Number(counts.get("200")) > 2000 && Number(counts.get("403")) > 500, JSON.stringify([...counts]));
	});

	it("says what is wrong with the call or the key", async () => {
		await assert.rejects(startWith('servePage(cluster, "Pump.local", {})'), /needs a name such as "pump"/);
		await assert.rejects(startWith('servePage(cluster, "pump")'), /needs an object with the entities/);
		await assert.rejects(startWith('servePage(cluster, "a", { b: { type: "switch", of: "0" } })'), /"b".* has no "of"/);
		await assert.rejects(startWith('servePage(cluster, "a", {}); servePage(cluster, "b", {})'), /only once/);
		await startWith('servePage(cluster, "pump", {})', { key: false });
		assert.match((await ask("")).text, /needs a cluster with a key/);
		await startWith('const all = { a: { type: "sensor" } }; servePage(cluster, "pump", all); all.a.job = "\\ud800"');
		await assert.rejects(boards.usePage(one));
		assert.equal(one.boots, 1);
		await startWith("");
		assert.equal(one.chip.radio.page.isOpen, false);
	});
});
