/** What the owner is told is true, comes in time, and keeps to its rate. */
import assert from "node:assert/strict";
import { NO_CONNECTION, NO_STATUS } from "../../../application/alerts/post.ts";
import { checkAlertOptions } from "../../../application/alerts/wording.ts";
import { Configuration, ROLE_VOTER } from "../../../core/configuration.ts";
import { MINUTE_MS, start } from "./alert-site.ts";
import { CONTACT } from "./problem-site.ts";

describe("the messages to the owner", () => {
	it("say that an alarm still stands when it moves to another board", async () => {
		const { alarm, boards, taken } = await start();
		alarm(1, "dry", "locked");
		await boards.advance(6 * MINUTE_MS);
		taken.length = 0;
		alarm(1, "dry");
		await boards.advance(10_000);
		alarm(2, "dry", "locked");
		await boards.advance(2 * MINUTE_MS);
		const expected = ["dry: locked (board 2)", "dry: still stands (board 2), and is over only on board 1"];
		assert.deepEqual(
			taken.map(({ message }) => message),
			expected,
		);
	});

	it("shorten long names, and count further alarms", async () => {
		const { alarm, boards, posted, site } = await start({ boards: 1 });
		const [board] = boards.all;
		const nameOf = (at: number) => `Temperatur im Kühlraum Nummer ${at} 🌱`;
		const list = () => site.lists.get(board)?.at(-1) ?? [];
		alarm(1, nameOf(0));
		await boards.advance(5000);
		assert.equal(board.lines.filter((line) => line.includes('shown as "Temperatur im Kühlraum~')).length, 1);
		for (const name of ["", "\ud800", ...Array.from({ length: 17 }, (_, at) => nameOf(at)), "last"])
			alarm(1, name, "cold");
		await posted("more alarms: 4, such as last (board 1)");
		assert.equal(list().filter(({ name }) => Buffer.byteLength(name) <= 32).length, 17);
		for (let at = 0; at < 17; at++) alarm(1, nameOf(at));
		alarm(1, "last", 41 as never);
		await posted("last: 41 (board 1)");
		assert.deepEqual([list().length, board.boots], [3, 1]);
	});

	it("have a new name within a minute, behind forty copies", async () => {
		const { alarm, boards, messages, posted } = await start({ boards: 5 });
		for (const { id } of boards.all)
			for (let at = 0; at < 8; at++) alarm(id, `the cold store on the left, no ${at}`, "warm");
		await boards.advance(MINUTE_MS);
		assert.equal(new Set(messages().map((message) => message.split(":")[0])).size, 8);
		await boards.advance(9 * MINUTE_MS);
		// This one does not fit into its board's report.
		alarm(5, "smoke", "hall");
		await posted("smoke: hall (board 5)");
		await boards.advance(3 * MINUTE_MS);
		assert.ok(messages().length <= 8 + 5 + 36, `${messages().length}`);
	});

	it("have the alarm of a board that dies after a failed post", async () => {
		const { alarm, boards, posted, server, site } = await start();
		server.answer = (_, from) => (from === 1 ? NO_CONNECTION : 200);
		alarm(1, "pit", "full");
		await site.shows("ALARM pit at 1");
		boards.all[0].cutPower();
		await posted("pit: full (board 1, last known)");
		await site.shows("ALARM pit at 1, NO_ANSWER at 1", boards.all.slice(1));
	});

	it("end what a board has posted alone before it lost its power", async () => {
		const { boards, posted } = await start();
		boards.split(boards.all[0]);
		await posted("NO_MAJORITY: the board cannot reach a leader (board 1)");
		boards.all[0].powerOn();
		boards.heal();
		await posted("Over: NO_MAJORITY (board 1)");
	});

	it("do not tell, at a later restart, of an outage that could not be posted", async () => {
		const { boards, messages } = await start();
		boards.setInternet(false);
		boards.split(boards.all[0]);
		await boards.advance(40_000);
		boards.heal();
		await boards.advance(20_000);
		boards.setInternet(true);
		boards.all[0].powerOn();
		await boards.advance(MINUTE_MS);
		assert.deepEqual(messages(), []);
	});

	for (const isLeader of [false, true])
		it(`do not come from a removed ${isLeader ? "leader" : "follower"}, whose contact opens`, async () => {
			const { boards, site, tries } = await start();
			await boards.advance(10_000);
			const gone = boards.all.find((board) => (board === site.leader) === isLeader) ?? assert.fail();
			const { raft, requests } = site.leader.member ?? assert.fail();
			const next = new Configuration(raft.limits.members);
			next.copyFrom(raft.configuration);
			const { addresses, count: slots, ids, ports } = raft.configuration;
			next.clear();
			for (let at = 0; at < slots; at++)
				if (ids[at] !== gone.id) next.add(ids[at], 1, ROLE_VOTER, addresses[at], ports[at]);
			assert.ok(site.leader.inside(() => requests.changeConfiguration(next, next.index)) > 0);
			await boards.advance(20_000);
			const lastIndex = () => site.leader.member?.raft.log.lastIndex;
			const [before, count] = [lastIndex(), tries.length];
			assert.equal(gone.pin(CONTACT), 0);
			await boards.advance(5 * MINUTE_MS);
			gone.powerOn();
			await boards.advance(MINUTE_MS);
			assert.deepEqual(
				tries.filter(({ from, state }, at) => state !== "alive" || (from === gone.id && at >= count)),
				[],
			);
			assert.deepEqual([gone.pin(CONTACT), boards.high(CONTACT).length, lastIndex()], [0, 2, before]);
		});

	it("keep their rate if the server answers too late", async () => {
		const { alarm, boards, messages, posted, server } = await start();
		server.answer = () => NO_STATUS;
		alarm(1, "pit", "full");
		await boards.advance(40 * MINUTE_MS);
		assert.ok(messages().length <= 16 + 4 + 3, `${messages().length}`);
		alarm(2, "smoke", "hall");
		await posted("smoke: hall (board 2)");
	});

	it("keep their rate through restarts while an alarm flaps, and another alarm is still news", async () => {
		const { alarm, boards, messages, posted } = await start({ boards: 1 });
		for (let flap = 1; flap <= 120; flap++) {
			alarm(1, "door", flap % 2 === 1 ? "open" : undefined);
			await boards.advance(flap % 2 === 1 ? 10_000 : 50_000);
			if (flap % 20 === 0) boards.all[0].powerOn();
		}
		// The power cuts are a problem of their own.
		const { length } = messages().filter((message) => !message.includes("RESTARTS"));
		assert.ok(length >= 20 && length <= 17 + 6, `${length}`);
		alarm(1, "fire", "hot");
		await posted("fire: hot (board 1)", 8000);
	});

	it("use the program's names, and everyday words", async () => {
		const { boards, posted } = await start({}, { alerts: { site: "Sump\n\ud800", boards: { 3: "Roof" } } });
		boards.split(boards.all[2]);
		await posted("Sump \ufffd: a board does not answer (Roof)");
		await posted("Sump \ufffd: a board cannot reach the others (Roof)");
		for (const bad of [{ remindMinutes: 0 }, { remindMinutes: Number.NaN }, { boards: ["Roof"] }, { name: "Sump" }])
			assert.throws(() => checkAlertOptions(bad as never), /remindMinutes|a name for each id/);
	});

	it("are repeated after some minutes and then daily, through restarts, until the owner has seen them", async () => {
		const program = { alerts: { remindMinutes: 4 }, entities: {} };
		const { alarm, ask, boards, messages, page, posted, sendersListed, site, taken, tokens } = await start({}, program);
		await sendersListed();
		// Each sender looks at that list once a second.
		await boards.advance(1000);
		const last = boards.all[2];
		async function restartAll(laterMs: number): Promise<void> {
			for (const board of boards.all) {
				board.cutPower();
				board.chip.nvs.set("alertsClock", `${Number(board.chip.nvs.get("alertsClock")) + laterMs}`);
				// In the skipped hours, the board would have forgotten its power cuts.
				if (laterMs > 0) board.chip.nvs.set("restarts", "0");
				board.powerOn();
			}
			await boards.advance(130_000);
		}
		alarm(2, "pit", "full");
		await boards.advance(10_000);
		const counts = [];
		for (const hours of [0, 0, 23, 1])
			counts.push(await restartAll(60 * MINUTE_MS * hours).then(() => messages().length));
		assert.deepEqual(counts, [1, 2, 2, 3]);
		const { message, reminder, state } = taken[taken.length - 1];
		assert.deepEqual([message, state, reminder], ["Still: pit: full (board 2)", "begun", true]);

		const { reminds, uptimeMs } = await page(last);
		alarm(2, "unseen", "later");
		await boards.advance(9000);
		assert.equal((await ask(last, "POST /seen", { seen: uptimeMs, token: tokens[0] })).status, 403);
		assert.deepEqual([reminds, (await ask(last, "POST /seen", { seen: uptimeMs })).status], [true, 200]);
		await restartAll(25 * 60 * MINUTE_MS);
		assert.deepEqual(messages().slice(3), ["unseen: later (board 2)", "Still: unseen: later (board 2)"]);
		await site.shows("ALARM pit at 2, ALARM unseen at 2");
		alarm(2, "pit");
		await posted("Over: pit (board 2)", 2 * MINUTE_MS);
		alarm(2, "pit", "again");
		await posted("Still: pit: again (board 2)", 5 * MINUTE_MS);
	});
});
