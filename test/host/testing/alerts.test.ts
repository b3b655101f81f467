/** `sendAlerts` on simulated boards. BALSA_ALERT_SEEDS=100 gives the test with random faults more seeds. */
import assert from "node:assert/strict";
import { NO_STATUS } from "../../../application/alerts/post.ts";
import { POSTED, SENDERS, sealUrl, TRIAL, URLS } from "../../../application/alerts/records.ts";
import { clusterKeysOf } from "../../../application/member/roster.ts";
import type { Board } from "../../../host/testing/board.ts";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";
import { Random } from "../../../sim/random.ts";
import { MINUTE_MS, start } from "./alert-site.ts";
import type { Kit } from "./any-program.ts";

const SEEDS = Number(process.env["BALSA_ALERT_SEEDS"] ?? 3);
const FIRST_SEED = Number(process.env["BALSA_SEED"] ?? 1);
const SECRET = { id: 1, bytes: new Uint8Array(32).fill(0xab) };
const URL_OF_TEST = "https://phone.invalid/secret-topic";

describe("sendAlerts", () => {
	it("posts an alarm and its end once, whatever the text, the elections and a restart do", async () => {
		const { alarm, boards, messages, posted, site } = await start();
		alarm(3, 'a"\n+1 ALARM b', '41 °C\r\nX-Evil: 1\r\n\r\n","state":"\\🌱\ud800');
		await boards.advance(10_000);
		const message = 'a" +1 ALARM b: 41 °C  X-Evil: 1    ","state":"\\🌱\ufffd (board 3)';
		const post = { message, state: "begun", board: 3, code: "ALARM", name: 'a" +1 ALARM b' };
		assert.deepEqual(boards.all[0].posts.at(-1), post);
		site.leader.pause(4000);
		await boards.advance(20_000);
		for (const board of boards.all) await site.restart(board).then(() => boards.advance(15_000));
		alarm(3, 'a"\n+1 ALARM b');
		await posted('Over: a" +1 ALARM b (board 3)');
		await boards.advance(2 * MINUTE_MS);
		assert.equal(messages().length, 2);
		assert.equal(boards.all[0].cluster.get(POSTED), "");
	});

	it("posts a dead board, never calls its alarm over, and sends signs of life only while all is well", async () => {
		const { alarm, boards, messages, posted, taken } = await start();
		const signs = () => taken.filter(({ state }) => state === "alive").length;
		await boards.advance(6 * MINUTE_MS);
		assert.equal(signs(), 6);
		alarm(1, "pit", "full");
		await posted("pit: full (board 1)");
		await boards.advance(3000);
		boards.all[0].cutPower();
		await boards.advance(6 * MINUTE_MS);
		assert.deepEqual(messages(), ["pit: full (board 1)", "NO_ANSWER: the leader does not hear the board (board 1)"]);
		assert.equal(signs(), 6);
		alarm(1, "pit");
		boards.all[0].powerOn();
		await boards.advance(2 * MINUTE_MS);
		assert.deepEqual(messages().slice(2).sort(), ["Over: NO_ANSWER (board 1)", "Over: pit (board 1)"]);
		assert.equal(signs(), 9);
	});

	it("posts short alarms once, too", async () => {
		const { alarm, boards, messages } = await start();
		for (const seconds of [3, 4, 5, 6]) {
			alarm(3, `for ${seconds} s`, "on");
			await boards.advance(1000 * seconds);
			alarm(3, `for ${seconds} s`);
			await boards.advance(40_300);
		}
		await boards.advance(MINUTE_MS);
		assert.equal(messages().length, 8, messages().join());
	});

	it("lets the next board post if one has no sender, and the third if the second fails", async () => {
		const { alarm, boards, posted, server, site, taken } = await start({}, { mute: [1] });
		server.answer = (_, from) => (from === 2 ? 500 : 200);
		alarm(1, "pit", "full");
		await posted("pit: full (board 1)", 70_000);
		await boards.advance(MINUTE_MS);
		assert.equal(taken.filter(({ name }) => name === "pit").length, 1);
		await site.shows("ALARM pit at 1");
	});

	it("does not wait for a member without a sender, but for one that gets it later", async () => {
		const mute = [1];
		const { alarm, boards, posted, taken } = await start({}, { mute });
		await boards.advance(5000);
		alarm(3, "pit", "full");
		await posted("pit: full (board 3)", 8000);
		await boards.advance(5000);
		mute.length = 0;
		boards.all[0].powerOn();
		await boards.advance(15_000);
		alarm(3, "smoke", "hall");
		await boards.advance(90_000);
		assert.deepEqual(
			taken.flatMap(({ from, name }) => (name ? `${from} ${name}` : [])),
			["2 pit", "1 smoke"],
		);
	});

	it("posts an end although the store has no room for the list of senders", async () => {
		const { alarm, boards, fill, posted } = await start({ boards: 1 });
		alarm(1, "pit", "full");
		await posted("pit: full (board 1)");
		await boards.advance(3000);
		boards.all[0].inside(({ activities }) => activities.find((one) => "turns" in one)?.close());
		await boards.wait(boards.all[0].cluster.delete(SENDERS));
		await fill();
		boards.all[0].powerOn();
		await boards.advance(2 * MINUTE_MS);
		assert.equal(boards.all[0].cluster.get(SENDERS), undefined);
		alarm(1, "pit");
		await posted("Over: pit (board 1)", 2 * MINUTE_MS);
	});

	for (const members of [1, 3])
		it(`posts once that a board of ${members} keeps restarting, and sends no signs of life meanwhile`, async () => {
			const { boards, messages, taken } = await start({ boards: members });
			for (let boot = 1; boot <= 20; boot++) {
				if (boot === 6) taken.splice(0, Infinity, ...taken.filter(({ state }) => state !== "alive"));
				boards.all[0].powerOn();
				await boards.advance(boot % 2 === 0 ? 7000 : 45_000);
			}
			assert.deepEqual([taken.length, messages()[0]?.split(":")[0]], [1, "RESTARTS"]);
		});

	it("backs off while the server refuses, shows that, and lets other posts pass", async () => {
		const { alarm, boards, posted, server, site, tries } = await start({ boards: 1 });
		const refusals = [429, 500, 302, 404];
		server.answer = ({ name }) => (name === "bad" ? refusals[tries.length % 4] : 200);
		alarm(1, "bad", "x");
		await boards.advance(20 * MINUTE_MS);
		assert.equal(tries.filter(({ name }) => name === "bad").length, 9);
		assert.match(site.lists.get(boards.all[0])?.at(-1)?.[0].text ?? "", /^the server answers with status/);
		alarm(1, "good", "y");
		await posted("good: y (board 1)", 10_000);
		alarm(1, "bad");
		server.answer = () => 200;
		await posted("Over: bad: x (board 1)", 6 * MINUTE_MS);
		await site.shows("ALARM good at 1");
	});

	it("posts begins and ends with a full store", async () => {
		const { alarm, boards, fill, posted } = await start();
		alarm(2, "old", "x");
		await posted("old: x (board 2)");
		await boards.advance(3000);
		await fill();
		alarm(2, "new", "y");
		await posted("new: y (board 2)");
		alarm(2, "old");
		await posted("Over: old (board 2)", 3 * MINUTE_MS);
		alarm(2, "new");
		await posted("Over: new (board 2)", 3 * MINUTE_MS);
	});

	// A day adds 72 to the first number. The second is each board's NO_MAJORITY and 24 alarms, and 17 again after the boot.
	for (const [trouble, most] of Object.entries({ "a full store": 249 - 72, "no majority": 3 * (25 + 17) }))
		it(`bounds the posts of 72 different alarms with ${trouble}, where each board posts by itself`, async () => {
			const { alarm, boards, fill, messages } = await start();
			if (trouble === "a full store") await fill();
			else for (const board of boards.all) board.setLink({ loss: 1 });
			for (const id of [1, 2, 3]) for (let room = 0; room < 16; room++) alarm(id, `${id}.${room}`, "");
			await boards.advance(MINUTE_MS);
			for (const id of [1, 2, 3]) for (let room = 0; room < 8; room++) alarm(id, `${id}.${room}`);
			for (const id of [1, 2, 3]) for (let room = 16; room < 24; room++) alarm(id, `${id}.${room}`, "");
			await boards.advance(2 * MINUTE_MS);
			for (const board of boards.all) board.powerOn();
			await boards.advance(1.5 * MINUTE_MS);
			assert.ok(messages().length > 48 && messages().length <= most, `${messages().length} posts`);
		});

	for (const members of [4, 5, 7])
		it(`posts all alarms of a board that is cut off from a site of ${members}`, async () => {
			const { alarm, boards } = await start({ boards: members });
			const [board] = boards.all;
			const begun = () => board.posts.filter(({ state }) => state === "begun").length;
			board.setLink({ loss: 1 });
			await boards.until(() => begun() === 1);
			for (let room = 0; room < 16; room++) alarm(1, `room ${room}`, "cold");
			await boards.advance(MINUTE_MS);
			assert.equal(begun(), 17);
			alarm(1, "room 0");
			alarm(1, "room 16", "cold");
			await boards.advance(30_000);
			assert.equal(begun(), 18);
		});

	it("counts the posts of a board that browns out during each of them", async () => {
		const { alarm, boards, messages } = await start({ boards: 1 });
		alarm(1, "pit", "full");
		for (let boot = 0; boot < 36; boot++) {
			const endMs = boards.nowMs + 10_000;
			await boards.until(() => messages().length > boot || boards.nowMs > endMs);
			boards.all[0].powerOn();
		}
		assert.ok(messages().length > 10 && messages().length <= 20, `${messages().length}`);
	});

	it("posts an alarm again that returns after its end was posted by a board that died at once", async () => {
		const { alarm, boards, messages, posted } = await start();
		alarm(3, "pit", "full");
		await posted("pit: full (board 3)");
		alarm(3, "pit");
		await posted("Over: pit (board 3)");
		boards.all[0].cutPower();
		alarm(3, "pit", "full again");
		await posted("pit: full again (board 3)");
		assert.ok(messages().length <= 4);
	});

	it("has its URL after a new cluster key, and after a common power cut that leaves one board", async () => {
		const { alarm, boards, posted, put, site, tries } = await start({ key: true });
		const [first, , last] = boards.all;
		await put(`${URLS}problems`, sealUrl(NODE_CIPHER, SECRET, () => 7, URL_OF_TEST) as Uint8Array);
		await put(TRIAL, "problems");
		await boards.until(() => first.cluster.get(TRIAL) === "1 200");
		assert.equal(tries.find(({ state }) => state === "trial")?.url, URL_OF_TEST);

		const sealed = first.cluster.get(`${URLS}problems`, { bytes: true }) as Uint8Array;
		await put(`${URLS}alive`, Uint8Array.of(...sealed.subarray(0, -1), ~sealed[sealed.length - 1]));
		await site.shows(/^ALARM balsa\/alerts at 1/);
		await boards.wait(first.cluster.delete(`${URLS}alive`));
		await boards.advance(30_000);
		for (const board of boards.all) board.cutPower();
		last.powerOn();
		alarm(3, "pit", "full");
		await posted("pit: full (board 3)");
		assert.equal(tries.at(-1)?.url, URL_OF_TEST);
		await posted("NO_MAJORITY: the board cannot reach a leader (board 3)");

		for (const board of boards.all.slice(0, 2)) board.powerOn();
		await posted("Over: NO_MAJORITY (board 3)", 2 * MINUTE_MS);
		const next = { id: 2, bytes: new Uint8Array(32).fill(5) };
		for (const board of boards.all) board.inside(({ host }) => host.node?.status.sealed?.setKeys([next]));
		await boards.until(() => first.cluster.get(`${URLS}problems`, { bytes: true })?.[0] === 2);
		await boards.advance(2000);
		alarm(2, "key", "new");
		await posted("key: new (board 2)");
		assert.deepEqual([tries.at(-1)?.url, first.inside(({ host }) => clusterKeysOf(host)?.ids[0])], [URL_OF_TEST, 2]);
		assert.doesNotMatch(boards.all.flatMap(({ lines }) => lines).join(), /secret-topic|phone/);
	});

	it("refuses a second call", async () => {
		const { boards, site } = await start({ boards: 1 });
		const again = (kit: Kit) => kit.sendAlerts(kit.cluster);
		await assert.rejects(site.on(boards.all[0], again), /sends alerts already/);
	});

	for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++)
		it(`loses no alarm that stands, although senders die and the majority or the server is lost, seed ${seed}`, async () => {
			const { alarm, alarms, boards, server, taken } = await start({ seed });
			const random = new Random(seed);
			const pick = () => boards.all[random.below(3)];
			const dying = new Set<Board>();
			let isDown = false;
			server.answer = (_, from) => {
				if (random.below(6) === 0) dying.add(boards.all[from - 1]);
				return isDown ? 500 : [200, 200, 200, 429, NO_STATUS][random.below(5)];
			};
			const faults = [
				() => pick().cutPower(),
				() => pick().powerOn(),
				() => boards.all.filter(({ isOn }) => !isOn).map((board) => board.powerOn()),
				() => boards.all.map((board) => board.powerOn()),
				() => boards.split(pick()),
				() => boards.heal(),
			];
			for (let round = 0; round < 24; round++) {
				alarm(pick().id, "ab"[random.below(2)], random.below(2) === 0 ? "on" : undefined);
				if (random.below(2) === 0) faults[random.below(faults.length)]();
				await boards.pass(() => dying.size > 0, random.between(5000, MINUTE_MS));
				for (const board of dying) board.cutPower();
				dying.clear();
			}
			// Each third run ends with the boards that still run, with or without a majority.
			if (seed % 3 !== 1) for (const board of boards.all) if (!board.isOn) board.powerOn();
			if (seed % 3 !== 1) boards.heal();
			if (seed % 3 === 0) {
				isDown = true;
				alarm(pick().id, "late", "on");
				await boards.advance(60 * MINUTE_MS);
			}
			server.answer = () => 200;
			const lost = () =>
				[...alarms].flatMap(([id, named]) =>
					Object.keys(named).filter((name) => {
						const last = taken.filter((post) => post.board === id && post.name === name).at(-1);
						return named[name] !== undefined && boards.all[id - 1].isOn && last?.state !== "begun";
					}),
				);
			await boards.pass(() => boards.nowMs % 1000 === 0 && lost().length === 0, 60 * MINUTE_MS);
			await boards.advance(2 * MINUTE_MS);
			assert.deepEqual(lost(), []);
		});
});
