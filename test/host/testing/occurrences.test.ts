/** The owner hears of each occurrence of an alarm, whatever else has been posted or has failed. */
import assert from "node:assert/strict";
import { NO_CONNECTION, NO_STATUS } from "../../../application/alerts/post.ts";
import { POSTED } from "../../../application/alerts/records.ts";
import { MINUTE_MS, start } from "./alert-site.ts";
import type { Kit } from "./any-program.ts";

type Site = Awaited<ReturnType<typeof start>>;

const WITH_REMINDERS = { alerts: { remindMinutes: 2 }, entities: {} };

/** Leaves the boards as after so many posts about other things. */
async function spendTokens({ boards }: Site, tokens: number): Promise<void> {
	for (const board of boards.all) {
		board.cutPower();
		board.chip.nvs.set("alertsClock", "1");
		const pace = [tokens * 20 * MINUTE_MS, 0, 0, 0, ""];
		board.chip.nvs.set("alertsMemo", JSON.stringify([[0, 0, [], 1], [], 0, 0, 0, pace]));
		board.powerOn();
	}
	await boards.advance(20_000);
}

async function tapSeen({ ask, boards, page }: Site): Promise<void> {
	await boards.advance(8000);
	assert.equal((await ask(boards.all[0], "POST /seen", { seen: (await page(boards.all[0])).uptimeMs })).status, 200);
}

describe("an occurrence of an alarm", () => {
	for (const returns of [true, false])
		it(`that is posted late, without a majority, ${returns ? "does not hide the next one" : "gets its end"}`, async () => {
			const { alarm, boards, messages, posted, server } = await start({}, { ofSite: true });
			server.answer = () => 504;
			for (const text of ["full", undefined]) {
				alarm(1, "pit", text);
				await boards.advance(MINUTE_MS);
			}
			for (const board of boards.all.slice(1)) board.cutPower();
			await boards.advance(MINUTE_MS);
			server.answer = () => 200;
			await posted("pit: full", 6 * MINUTE_MS);
			await boards.advance(3 * MINUTE_MS);
			if (returns) alarm(1, "pit", "full again");
			for (const board of boards.all.slice(1)) board.powerOn();
			await boards.advance(2 * MINUTE_MS);
			const told = messages().filter((message) => message.includes("pit"));
			assert.deepEqual(told, ["pit: full", returns ? "pit: full again" : "Over: pit"]);
		});

	it('ends its "Seen", although the limit holds its end back', async () => {
		const site = await start({}, { ...WITH_REMINDERS, ofSite: true });
		const { alarm, boards, messages, posted } = site;
		await spendTokens(site, 40);
		alarm(2, "pit", "full");
		await posted("pit: full");
		await tapSeen(site);
		alarm(2, "pit");
		await boards.advance(1.5 * MINUTE_MS);
		alarm(2, "pit", "again");
		await posted("pit: again");
		assert.deepEqual(messages(), ["pit: full", "pit: again"]);
	});

	it("is posted at each return, although the limit holds its end back", async () => {
		const site = await start();
		await spendTokens(site, 40);
		for (let flood = 1; flood <= 4; flood++) {
			site.alarm(2, "pit", `flood ${flood}`);
			await site.boards.advance(20_000);
			site.alarm(2, "pit");
			await site.boards.advance(MINUTE_MS);
		}
		assert.deepEqual(
			site.messages(),
			[1, 2, 3, 4].map((flood) => `pit: flood ${flood} (board 2)`),
		);
	});

	for (const waitMs of [0, 2000])
		it(`is covered by a "Seen" that comes ${waitMs} ms after the page has first listed it`, async () => {
			const { alarm, ask, boards, messages, page, site } = await start({}, WITH_REMINDERS);
			const [board] = boards.all;
			// The page has no state until its board has a list of problems.
			await site.shows("");
			alarm(2, "pit", "full");
			let state = await page(board);
			for (let polls = 0; polls < 100 && state.problems.length === 0; polls++) state = await page(board);
			assert.equal(state.problems[0]?.name, "pit");
			await boards.advance(waitMs);
			assert.equal((await ask(board, "POST /seen", { seen: state.uptimeMs })).status, 200);
			await boards.advance(4 * MINUTE_MS);
			assert.deepEqual(messages(), ["pit: full (board 2)"]);
		});

	it('keeps a "Seen" that comes before its post', async () => {
		const site = await start({ boards: 1 }, WITH_REMINDERS);
		site.server.answer = () => 500;
		site.alarm(1, "pit", "full");
		await tapSeen(site);
		site.server.answer = () => 200;
		await site.boards.advance(4 * MINUTE_MS);
		assert.deepEqual(site.messages(), ["pit: full (board 1)"]);
	});

	it("gets its begin, reminder and end ten times", async () => {
		const site = await start({ boards: 1 }, WITH_REMINDERS);
		const { alarm, boards, messages, posted } = site;
		for (let flood = 1; flood <= 10; flood++) {
			alarm(1, "pit", `flood ${flood}`);
			await posted(`Still: pit: flood ${flood} (board 1)`, 2.5 * MINUTE_MS);
			alarm(1, "pit");
			await boards.advance(45_000);
			assert.equal(messages().length, 3 * flood);
		}
	});

	it("is repeated in time by the last living board, which also posts the next one", async () => {
		const site = await start({}, WITH_REMINDERS);
		const { alarm, boards, posted } = site;
		await spendTokens(site, 24);
		for (const board of boards.all.slice(0, 2)) board.cutPower();
		for (const text of ["hot", "hot again"]) {
			await boards.advance(MINUTE_MS);
			alarm(3, "barn", text);
			await posted(`Still: barn: ${text} (board 3)`, 2.5 * MINUTE_MS);
			alarm(3, "barn");
		}
	});

	it("is repeated although a board that was cut off has sent a reminder of the one before", async () => {
		const { alarm, boards, posted } = await start({}, { ...WITH_REMINDERS, ofSite: true });
		alarm(1, "pit", "full");
		await boards.advance(20_000);
		boards.split(boards.all[2]);
		alarm(1, "pit");
		await posted("Over: pit", 2 * MINUTE_MS);
		await posted("Still: pit: full", 2 * MINUTE_MS);
		await boards.advance(10_000);
		alarm(1, "pit", "again");
		await posted("pit: again");
		await boards.advance(5000);
		boards.heal();
		await posted("Still: pit: again", 3 * MINUTE_MS);
	});

	for (const lone of [1, 3])
		it(`that board ${lone} has posted alone is posted again if the others have ended it`, async () => {
			const { alarm, boards, messages, posted } = await start({}, { ofSite: true });
			await boards.advance(30_000);
			boards.split(boards.all[lone - 1]);
			for (const id of [lone, 2]) alarm(id, "pit", "full");
			await boards.advance(MINUTE_MS);
			alarm(2, "pit");
			await posted("Over: pit", 2 * MINUTE_MS);
			await boards.advance(30_000);
			boards.heal();
			await boards.advance(2 * MINUTE_MS);
			const told = messages().filter((message) => message.includes("pit"));
			assert.deepEqual(told, ["pit: full", "pit: full", "Over: pit", "pit: full"]);
		});

	it("that a board has posted alone is not posted again if the others were off", async () => {
		const { alarm, boards, messages } = await start({}, { ofSite: true });
		for (const board of boards.all.slice(1)) board.cutPower();
		alarm(1, "pit", "full");
		await boards.advance(MINUTE_MS);
		for (const board of boards.all.slice(1)) board.powerOn();
		await boards.advance(2 * MINUTE_MS);
		assert.equal(messages().filter((message) => message.includes("pit")).length, 1);
	});

	it("has its text if it lasts 300 ms, on any board", async () => {
		const { boards, messages, site } = await start({ boards: 5 });
		for (const board of boards.all) {
			for (const text of [`open at ${board.id}`, undefined]) {
				await site.on(board, ({ alarm, cluster }) => alarm(cluster, "gate", text, { site: true }));
				await boards.advance(300);
			}
			await boards.advance(60_100 + 30_000 * board.id);
			assert.match(messages().join(), new RegExp(`gate: open at ${board.id}`));
		}
		assert.ok(messages().length <= 6, `${messages()}`);
	});

	// Seed 938106749 of the sites.
	it("has its text in its end, although the first board lacks that and keeps posting about others", async () => {
		const { alarm, boards, messages, sendersListed } = await start();
		await sendersListed();
		for (const text of ["full", undefined]) {
			alarm(3, "pit", text);
			if (text) boards.all[0].cutPower();
			await boards.advance(2000);
		}
		boards.all[1].cutPower();
		for (const board of boards.all.slice(0, 2)) board.powerOn();
		for (const door of [1, 2, 3]) {
			await boards.advance(40_000);
			alarm(1, `door ${door}`, "open");
		}
		await boards.advance(3 * MINUTE_MS);
		assert.deepEqual(
			messages().filter((message) => message.includes("pit")),
			["Over: pit: full (board 3)"],
		);
	});

	// Seed 442027293 of the sites.
	it("gets its end within six minutes if all of seven boards lack its text, and the first keeps posting", async () => {
		const { alarm, boards, messages, server } = await start({ boards: 7 });
		server.answer = () => 503;
		for (const text of ["full", undefined]) {
			alarm(2, "pit", text);
			await boards.advance(25_000);
		}
		for (const board of boards.all) board.powerOn();
		server.answer = () => 200;
		for (let minute = 0; minute < 6; minute++) {
			alarm(1, `door ${minute}`, "open");
			await boards.advance(MINUTE_MS);
		}
		assert.ok(messages().includes("Over: pit (board 2)"), `${messages()}`);
	});

	// Seed 938106276 of the sites, where two boards did that to each other once a second.
	it("is not recorded again and again if each record is taken back before the sender has read it", async () => {
		let records = 0;
		const more = ({ cluster }: Kit) =>
			cluster.watch(POSTED, (key, text) => {
				if (text === "=1 ALARM pit" && ++records) void cluster.put(key, "+1 ALARM pit");
			});
		const site = await start({ boards: 1 }, { ...WITH_REMINDERS, more });
		site.alarm(1, "pit", "full");
		await site.boards.advance(8000);
		const [board] = site.boards.all;
		await site.ask(board, "POST /seen", { seen: (await site.page(board)).uptimeMs });
		await site.boards.advance(MINUTE_MS);
		assert.equal(records, 1);
	});

	it("has its text in its end if it came and went without the internet", async () => {
		const { alarm, boards, posted } = await start({ boards: 1 });
		boards.setInternet(false);
		for (const text of ["full", undefined]) {
			alarm(1, "pit", text);
			await boards.advance(MINUTE_MS);
		}
		boards.setInternet(true);
		await posted("Over: pit: full (board 1)", 6 * MINUTE_MS);
	});

	it("is posted late if it came and went while its board had neither the internet nor a majority", async () => {
		const { alarm, boards, posted } = await start();
		boards.setInternet(false);
		for (const board of boards.all.slice(0, 2)) board.cutPower();
		for (const text of ["full", undefined]) {
			alarm(3, "pit", text);
			await boards.advance(MINUTE_MS);
		}
		boards.setInternet(true);
		await posted("pit: full (board 3, last known)", 6 * MINUTE_MS);
	});

	for (const laterMs of [2000, 25_000])
		it(`is posted by a board that raises it again ${laterMs} ms after it was cut off, and ended later`, async () => {
			const { alarm, boards, posted, site, taken } = await start();
			const lone = boards.all[site.leader.id === 3 ? 1 : 2];
			const lastWord = () => taken.filter(({ name }) => name === "pit").at(-1)?.message;
			alarm(lone.id, "pit", "full");
			await boards.advance(20_000);
			alarm(lone.id, "pit");
			// The end is due so soon that the leader has no time to miss the board.
			await boards.advance(33_000);
			boards.split(lone);
			await boards.advance(laterMs);
			alarm(lone.id, "pit", "again");
			await posted(`Over: pit (board ${lone.id})`);
			await boards.advance(MINUTE_MS);
			assert.equal(lastWord(), `pit: again (board ${lone.id})`);
			alarm(lone.id, "pit");
			await boards.advance(2000);
			boards.heal();
			await boards.until(() => lastWord() === `Over: pit (board ${lone.id})`, 3 * MINUTE_MS);
		});
});

describe("Balsa's own problems", () => {
	it("have a post for each further dead board, although the limit is used up", async () => {
		const site = await start({ boards: 5 });
		await spendTokens(site, 36);
		for (const board of site.boards.all.slice(3)) {
			board.cutPower();
			await site.posted(`NO_ANSWER: the leader does not hear the board (board ${board.id})`);
		}
	});

	it("have no post or event for a job that runs alone during a boot, but both if it goes on", async () => {
		function more({ cluster, keepEvents }: Kit): void {
			keepEvents(cluster);
			cluster.lead("fan", { allowManyHoldersAfterMs: 4000 });
		}
		const { boards, page, taken } = await start({}, { entities: {}, more });
		const told = [];
		for (const aloneMs of [10_000, 40_000]) {
			boards.split(boards.all[0]);
			boards.all[0].powerOn();
			await boards.advance(aloneMs);
			boards.heal();
			await boards.advance(MINUTE_MS);
			const { events = "" } = await page(boards.all[0]);
			told.push(
				taken.some(({ code }) => code === "JOB_WITHOUT_MAJORITY"),
				/^3\t/m.test(events),
			);
		}
		assert.deepEqual(told, [false, false, true, true]);
	});

	it("do not say that a job may run twice, since only one board may ask for it", async () => {
		function more({ cluster }: Kit): void {
			if (cluster.id === 1) cluster.lead("fan", { allowManyHoldersAfterMs: 4000 });
		}
		const { boards, messages } = await start({}, { alerts: { site: "Barn" }, more });
		boards.split(boards.all[0]);
		await boards.advance(MINUTE_MS);
		assert.deepEqual(
			messages().filter((message) => message.includes("fan")),
			["Barn: fan runs on a board that is cut off from the others (board 1)"],
		);
	});
});

describe("posts that fail", () => {
	it("are retried by the boards in turn, and all arrive once within five minutes of the server's return", async () => {
		const { alarm, boards, messages, server, tries } = await start();
		server.answer = () => 504;
		for (const id of [1, 2, 3]) alarm(id, `room ${id}`, "cold");
		await boards.advance(10 * MINUTE_MS);
		tries.length = 0;
		await boards.advance(15 * MINUTE_MS);
		const senders = tries.map(({ from }) => from);
		server.answer = () => 200;
		await boards.advance(5.5 * MINUTE_MS);
		assert.deepEqual([messages().length, new Set(messages()).size, senders.sort()], [3, 3, [1, 2, 3]]);
	});

	it("are retried by each board that has no connection, because only one may get it back", async () => {
		const { alarm, boards, server, tries } = await start({ boards: 2 });
		server.answer = () => NO_CONNECTION;
		for (const name of ["a", "b", "c"]) alarm(1, name, "cold");
		await boards.advance(7 * MINUTE_MS);
		tries.length = 0;
		await boards.advance(5 * MINUTE_MS);
		assert.deepEqual(tries.map(({ from }) => from).sort(), [1, 2]);
	});

	it("stop being a problem when the server is back, although the limit holds ends back", async () => {
		const site = await start({ boards: 1 });
		await spendTokens(site, 40);
		site.server.answer = () => 500;
		site.alarm(1, "pit", "full");
		await site.boards.advance(MINUTE_MS);
		site.alarm(1, "pit");
		site.server.answer = () => 200;
		await site.boards.advance(6 * MINUTE_MS);
		await site.site.shows("");
	});

	it("do not flood a server that never answers while an alarm flaps", async () => {
		const { alarm, boards, messages, posted, server } = await start({ boards: 1 });
		server.answer = () => NO_STATUS;
		for (let flap = 1; flap <= 80; flap++) {
			alarm(1, "door", flap % 2 === 1 ? "open" : undefined);
			await boards.advance(flap % 2 === 1 ? 10_000 : 50_000);
		}
		assert.ok(messages().length <= 32, `${messages().length}`);
		alarm(1, "fire", "hot");
		await posted("fire: hot (board 1)", 6 * MINUTE_MS);
	});
});
