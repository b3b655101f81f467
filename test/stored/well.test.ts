/** Today's boards go on from what make.ts has stored with a release, and understand its orders for the Wi-Fi. */
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { outputReading } from "../../application/record/value.ts";
import { askPage } from "../../host/testing/page.ts";
import { Site } from "../release/site.ts";
import { fieldsOf } from "../release/surface/outputs.ts";
import { Golden } from "./golden.ts";
import { startOwner } from "./owner.ts";
import { loadBoards } from "./program.ts";
import { startSpare, WITH_SPARE_PATH, withoutNonceAndTag } from "./spare-frames.ts";
import {
	askCable,
	eventsOf,
	OWN_RADIO,
	PHASES,
	passOn,
	REMIND_MS,
	SECOND_NETWORK,
	serveWell,
	type WellTold,
	type WifiTold,
} from "./well.ts";

async function boot(golden: Golden, name = "well", ids = [1, 2, 3]) {
	const { boards, posts, site } = await startOwner(WITH_SPARE_PATH);
	loadBoards(golden, name, site);
	for (const id of ids) site.mains.set(id, serveWell);
	for (const id of ids) site.board(id).powerOn();
	await boards.advance(15_000);
	return { board: site.board(2), boards, posts, site };
}

for (const golden of Golden.having("well.json"))
	describe(`what the well stored with ${golden.name}`, () => {
		const told = golden.json<WellTold>("well.json");
		const [, token] = told.tokens;

		it("keeps the alarms of the site, and reminds only of the one whose time had nearly come", async () => {
			const { boards, posts, site } = await boot(golden);
			await boards.until(() => posts.length > 0, REMIND_MS - 45_000);
			await boards.advance(REMIND_MS);
			const old = told.posts.find(({ reminder }) => reminder);
			assert.deepEqual(posts, [{ ...posts[0], ...old, name: "küche", message: posts[0].message }]);
			posts.pop();
			const names = ["küche", "once", "seen", "twice"];
			for (const name of names) await site.run(2, ({ cluster }) => cluster.put(`site/${name}`, "over"));
			const news = () => posts.filter(({ code }) => code).map(({ name, state }) => `${name} ${state}`);
			await boards.until(() => news().length >= names.length, 120_000);
			assert.deepEqual(
				news().sort(),
				names.map((name) => `${name} ended`),
			);
		});

		it("posts none of the alarms in its six shards again", async () => {
			const { board, boards, posts } = await boot(golden, "crowded");
			await boards.advance(90_000);
			assert.ok(board.cluster.get("balsa/alerts/posted/5"));
			assert.deepEqual(
				posts.filter(({ reminder }) => !reminder),
				[],
			);
		});

		it("keeps the events, counts on in the record, and acts only on a new press", async () => {
			const { board, boards } = await boot(golden);
			const get = (key: string) => board.cluster.get(key);
			const events = eventsOf(board);
			const kept = told.events.filter((old) => events.some((one) => isDeepStrictEqual(one, { ...one, ...old })));
			assert.deepEqual(kept, told.events);
			assert.ok(events.length > kept.length, "the boots are new events");
			assert.deepEqual(["pump/prime", "pump/reset", "resets"].map(get), ["PRESS", "TAKEN", "1"]);
			assert.equal((await boards.usePage(board, { "pump/reset": "PRESS" }))["pump/record"], "on");
			await boards.until(() => get("resets") === "2");
			const { hours, starts } = outputReading(get("pump/record"));
			assert.deepEqual([hours, starts], [told.record.hours, told.record.starts + 1]);
		});

		it("has the page's fields and routes", async () => {
			const { board, boards, site } = await boot(golden);
			const look = async () => JSON.parse((await askPage(boards, board, "GET /state", { token })).text);
			await site.run(1, ({ alarm, cluster }) => alarm(cluster, "own", "wet"));
			await boards.advance(10_000);
			site.board(1).cutPower();
			await boards.advance(40_000);
			const state = await look();
			for (const field of fieldsOf(told.state, "")) assert.ok(fieldsOf(state, "").includes(field), field);
			assert.equal((await askPage(boards, board, "POST /seen", { token, seen: `${state.uptimeMs}` })).status, 200);
			assert.ok(state.reminds && !(await look()).reminds);

			site.board(3).cutPower();
			await boards.advance(20_000);
			const client = board.chip.radio.page.connect()?.send(`GET /state?token=${token} HTTP/1.1\r\n\r\n`);
			await boards.until(() => client?.phase === "whole");
			assert.match(`${client?.reply}`, /^\S+ 503 .*\r\nbalsa-members: [\d.]+/s);
		});

		it("leaves a dead board its claim of 16 on two phases, of which one has a total of 24", async () => {
			const { boards, site } = await boot(golden, "well", [1, 2]);
			const gets = async (phase: string, least: number) => {
				let hasGot = false;
				const onAmount = (amount: number) => void (hasGot ||= amount > 0);
				const options = { ...PHASES, least, most: least, uses: [phase], onAmount };
				const load = await site.run(2, ({ cluster, fairShare }) => fairShare(cluster, "fuse", options));
				await boards.advance(10_000);
				await site.run(2, () => load.close());
				await boards.advance(10_000);
				return hasGot;
			};
			assert.deepEqual([await gets("L2", 9), await gets("L2", 8), await gets("L3", 32)], [false, true, true]);
		});

		it("repeats the noted calls when one more crash leaves the program out", async () => {
			const { boards, posts, site } = await startOwner(WITH_SPARE_PATH);
			loadBoards(golden, "crashing", site);
			for (const { chip } of boards.all) chip.crash();
			const find = () => posts.find(({ code }) => code === "PROGRAM_LEFT_OUT");
			await boards.until(find, 120_000);
			assert.match(`${find()?.message}`, /Well/);
			const state = JSON.parse((await askPage(boards, site.board(2), "GET /state", { token })).text);
			assert.deepEqual([state.name, state.entities.length, typeof state.events], ["well", 3, "string"]);
		});

		it("joins its second network", async () => {
			const { boards } = await boot(golden);
			boards.setWifi(false);
			Object.assign(boards.network, { name: SECOND_NETWORK.ssid, password: SECOND_NETWORK.password });
			boards.setWifi(true);
			await boards.until(() => boards.all.every(({ chip }) => chip.nvs.get("ssid") === SECOND_NETWORK.ssid), 120_000);
		});

		it("takes an order by cable, believes the old confirmation, and writes the same frames", async () => {
			const { channel, offer, order, taken } = golden.json<WifiTold>("wifi.json");
			const boards = await startSpare(WITH_SPARE_PATH);
			const [first, second, third] = boards.all;
			// A response may get new words.
			const lacks = async ([request, old]: typeof order, asked = boards) => {
				const words = await askCable(asked, request);
				return old.filter((word) => !words.includes(word));
			};
			assert.deepEqual(await lacks(channel, (await startOwner(WITH_SPARE_PATH)).boards), []);
			for (const board of [second, third]) board.cutPower();
			assert.deepEqual(await lacks(order), ["taken 3"]);
			first.chip.hearFrame(second.chip.mac, Buffer.from(taken, "hex"));
			await boards.advance(100);
			assert.deepEqual(await lacks(order), []);

			const today = await passOn(order[0]);
			assert.deepEqual([today.offer, today.taken].map(withoutNonceAndTag), [offer, taken].map(withoutNonceAndTag));
		});

		it("counts on the boots of a board whose program brings the network", async () => {
			const site = await Site.start(OWN_RADIO);
			loadBoards(golden, "radio", site);
			site.board(1).powerOn();
			await site.boards.advance(3000);
			assert.equal(site.board(1).chip.nvs.get("boots"), "2");
		});
	});
