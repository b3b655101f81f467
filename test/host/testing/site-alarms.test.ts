/** Alarms of the site, and the problems of the node, on simulated boards. */
import assert from "node:assert/strict";
import { DONE } from "../../../core/reasons.ts";
import { workProblems } from "../../../host/admin/work-problems.ts";
import type { Board } from "../../../host/testing/board.ts";
import { readProblems } from "../../../platform/node/client/problems.ts";
import { MINUTE_MS, start } from "./alert-site.ts";

const KEY = "balsa/alerts/site/pit";

async function startSite(options = {}) {
	const site = await start(options, { ofSite: true });
	await site.sendersListed();
	return site;
}

describe("an alarm of the site", () => {
	it("begins once, outlasts its board and a power cut, and ends when another board clears it", async () => {
		const { alarm, alarms, boards, messages, posted, site, taken } = await startSite();
		for (const id of [2, 3]) alarm(id, "pit", "full");
		await posted("pit: full", 10_000);
		await boards.advance(5000);
		const { length } = taken;
		alarm(2, "pit", null);
		alarms.delete(3);
		for (const board of boards.all) board.powerOn();
		await boards.advance(2 * MINUTE_MS);
		assert.equal(taken.length, length);
		for (const lists of site.lists.values())
			assert.deepEqual(lists, [[{ code: "ALARM", board: 0, name: "pit", text: "full" }]]);
		alarm(1, "pit");
		await site.shows("", boards.all, 25_000);
		await boards.advance(2 * MINUTE_MS);
		assert.deepEqual([messages(), boards.all[0].cluster.get(KEY)], [["pit: full", "Over: pit"], undefined]);
	});

	it("has its newest text on the other boards, also if that is empty or shortened", async () => {
		const { alarm, boards, site } = await startSite();
		for (const [text, shown = text] of [["full"], [""], ["wet"], ["x".repeat(200), `${"x".repeat(117)}…`]]) {
			alarm(2, "pit", text);
			await boards.advance(20_000);
			for (const at of [0, 2]) assert.equal(site.lists.get(boards.all[at])?.at(-1)?.[0].text, shown);
		}
	});

	for (const letters of ["ab", "abcdef"])
		it(`keeps its long text among ${letters.length} on seven boards`, async () => {
			const { alarm, boards, messages, sendersListed, site } = await startSite({ boards: 7 });
			await sendersListed();
			const texts = Array.from(letters, (letter) => letter.repeat(100));
			for (const text of texts) alarm(7, text[0], text);
			await boards.advance(20_000);
			for (const lists of site.lists.values())
				assert.deepEqual(lists[lists.length - 1].map(({ text }) => text).sort(), texts);
			assert.deepEqual(
				messages().sort(),
				texts.map((text) => `${text[0]}: ${text}`),
			);
		});

	it("is named by `balsa status` with the board that raises it, or else with those that keep it", async () => {
		const { alarm, boards } = await startSite();
		const reportOf = async (board: Board) => {
			const answer = board.runtime?.problemReport() as Uint8Array;
			const reply = { reason: DONE, answer, answerOffset: 0, answerLength: answer.length };
			const call = async (_ms: number, _begin: unknown, read: (call: object) => unknown) => read(reply);
			return [board.id, await readProblems({ call } as never, board.id, 0)] as const;
		};
		const lines = [];
		for (const text of ["full", null]) {
			for (const id of [1, 2, 3]) alarm(id, "pit", id === 2 ? text : text && undefined);
			await boards.advance(text ? 20_000 : 0);
			if (!text) for (const board of boards.all) board.powerOn();
			await boards.advance(10_000);
			lines.push(...workProblems(new Map(await Promise.all(boards.all.map(reportOf)))).map((one) => one.message));
		}
		assert.deepEqual(lines, ["pit: full (raised on member 2)", "pit: full (kept on member 1 and 2 and 3)"]);
	});

	it("stands while one board raises it, and no earlier word ends it when that board restarts", async () => {
		const { alarm, alarms, boards, messages, site } = await startSite();
		alarm(1, "pit");
		alarm(2, "pit", "full");
		await boards.advance(MINUTE_MS);
		site.leader.pause(4000);
		await boards.advance(20_000);
		await site.restart(boards.all[1]);
		await boards.advance(MINUTE_MS);
		alarms.clear();
		await boards.advance(20_000);
		await site.restart(boards.all[1]);
		await boards.advance(2 * MINUTE_MS);
		assert.deepEqual(messages(), ["pit: full"]);
	});

	it("is not ended by a board that has yet to learn the keys", async () => {
		const { boards, messages, put, sendersListed } = await start(
			{},
			{
				more: ({ alarm, cluster, Timer }) =>
					Timer.repeat(() => alarm(cluster, "pit", cluster.get("cause"), { site: true }), 1000),
			},
		);
		await sendersListed();
		await put("cause", "full");
		await boards.advance(10_000);
		boards.setWifi(false);
		for (const board of boards.all) board.powerOn();
		await boards.advance(20_000);
		boards.setWifi(true);
		await boards.advance(2 * MINUTE_MS);
		assert.deepEqual(
			messages().filter((message) => message.includes("pit")),
			["pit: full"],
		);
	});

	it("is posted without a majority, and stored afterwards", async () => {
		const { alarm, boards, posted, site } = await startSite();
		boards.split(boards.all[2]);
		alarm(3, "pit", "full");
		await posted("pit: full", 25_000);
		alarm(3, "pit", null);
		await boards.advance(5000);
		boards.heal();
		await site.shows("ALARM pit at 0");
		await boards.until(() => boards.all[0].cluster.get(KEY) === "full");
	});

	it("begins, outlasts a restart and ends in a full store, which is a problem too", async () => {
		const { alarm, alarms, boards, fill, messages, posted, site } = await startSite();
		await fill();
		alarm(1, "pit", "full");
		await posted("pit: full", 10_000);
		await boards.advance(5000);
		alarms.clear();
		await site.restart(boards.all[0]);
		await boards.advance(2 * MINUTE_MS);
		await site.shows(/^ALARM pit at 0, NO_SPACE/, boards.all, 0);
		assert.doesNotMatch(messages().join(), /Over/);
		alarm(1, "pit");
		await site.shows(/^NO_SPACE/);
		await posted("Over: pit");
	});

	for (const trouble of ["no majority", "a full store"])
		for (const isDry of [false, true])
			it(`outlasts a power cut of all boards with ${trouble}, ${isDry ? "and ends without a new begin if it is cleared at once" : "until it is cleared"}`, async () => {
				const { alarm, alarms, boards, fill, posted, site, taken } = await startSite();
				if (trouble === "a full store") await fill();
				else for (const board of boards.all.slice(0, 2)) board.cutPower();
				alarm(3, "pit", "full");
				await posted("pit: full");
				await boards.advance(5000);
				alarms.clear();
				const { length } = taken;
				const told = () => taken.slice(length).filter(({ code, state }) => code === "ALARM" || state === "alive");
				for (let cut = 0; cut < (isDry ? 1 : 2); cut++) {
					for (const board of boards.all) board.powerOn();
					if (isDry) break;
					await boards.advance(2 * MINUTE_MS);
					assert.deepEqual(
						told().filter(({ message }) => message !== "pit: full"),
						[],
					);
					await site.shows(/^ALARM pit at 0/, boards.all, 0);
				}
				alarm(1, "pit");
				await boards.until(() => told().some(({ state }) => state === "ended"), 2 * MINUTE_MS);
				if (isDry) assert.ok(told().every(({ state }) => state !== "begun"));
				alarms.clear();
				for (const board of boards.all) board.powerOn();
				await boards.advance(MINUTE_MS);
				await site.shows(/^(NO_SPACE.*)?$/, boards.all, 0);
			});

	it("bounds its writes while it flaps", async () => {
		const { alarm, boards } = await start({ boards: 1 }, { ofSite: true, mute: [1] });
		const revision = () => boards.all[0].inside(({ side }) => side.applied);
		const before = revision();
		for (let flap = 0; flap < 160; flap++) {
			alarm(1, "pit", flap % 2 === 0 ? "full" : undefined);
			await boards.advance(flap % 2 === 0 ? 2000 : 20_000);
		}
		assert.equal(revision() - before, 2 * (16 + 2) + 1);
	});

	it("does not hide a plain alarm from the other boards while its end waits for the limit", async () => {
		const { alarm, boards, put, site } = await start(
			{},
			{
				ofSite: true,
				more({ alarm, cluster }) {
					cluster.watch("smoke", (_, text) => cluster.id === 1 && alarm(cluster, "smoke", text));
				},
			},
		);
		const listed = () => site.lists.get(boards.all[1])?.at(-1) ?? [];
		for (const [round, text] of ["cold", undefined, "cold", undefined].entries())
			for (let room = 0; room < 16; room++) {
				alarm(1, `room ${room} `.padEnd(32, round < 2 ? "x" : "y"), text);
				await boards.advance(4000);
			}
		await put("smoke", "thick");
		await boards.advance(10_000);
		assert.ok(listed().length > 8 && listed().some(({ name }) => name === "smoke"), JSON.stringify(listed()));
		const { length } = listed();
		await boards.until(() => listed().length < length, 11 * MINUTE_MS);
	});

	it("is one of its board beyond the sixteenth", async () => {
		const { alarm, alarms, boards, site } = await startSite();
		for (let at = 0; at < 17; at++) alarm(2, `the sensor in the room number ${at}`, "cold");
		await site.shows(/^(ALARM [^,]* at 0, ){16}ALARM [^,]*16 at 2$/, [boards.all[1]]);
		await site.shows(/^(ALARM [^,]* at 0(, )?){16}/);
		for (const name of Object.keys(alarms.get(2) ?? {})) alarm(2, name);
		await site.shows("", boards.all, MINUTE_MS);
	});

	it("passes from a board that no longer judges it to the site once there is room, so another board can end it", async () => {
		const { alarm, alarms, boards, messages, site } = await startSite();
		const names = Array.from({ length: 17 }, (_, at) => `room${at}`);
		for (const name of names) alarm(2, name, "cold");
		await boards.advance(30_000);
		// As an `onStop` does, it says so only once.
		for (const name of names) alarm(2, name, null);
		await boards.advance(2000);
		alarms.delete(2);
		await site.shows(/room16 at 2$/, [boards.all[1]]);
		for (const name of names.slice(0, 16)) alarm(1, name);
		await site.shows("ALARM room16 at 0", boards.all, MINUTE_MS);
		await boards.advance(5 * MINUTE_MS);
		assert.ok(!messages().some((one) => one.startsWith("Over: room16")), messages().join("\n"));
		alarm(1, "room16");
		// After sixteen ends at once, the next one takes ten minutes from then.
		await site.shows("", boards.all, 6 * MINUTE_MS);
	});

	for (const { members, rooms, raisers, clearers, isFull } of [
		{ members: 5, rooms: 8, raisers: [1, 2, 3, 4, 5], clearers: [], isFull: false },
		{ members: 7, rooms: 16, raisers: [1, 2], clearers: [3], isFull: false },
		{ members: 3, rooms: 16, raisers: [1, 2], clearers: [], isFull: true },
	])
		it(`ends alone among ${rooms} whose names fit no report of ${members} boards`, async () => {
			const { alarm, boards, fill, site } = await start({ boards: members }, { ofSite: true });
			const names = Array.from({ length: rooms }, (_, at) => `the sensor in the room number ${10 + at}`);
			const listed = () =>
				Array.from(site.lists.values(), (lists) => lists[lists.length - 1].filter(({ code }) => code === "ALARM"));
			if (isFull) await fill();
			for (const name of names) {
				for (const id of clearers) alarm(id, name);
				for (const id of raisers) alarm(id, name, "cold");
				await boards.advance(2000);
			}
			// The oldest alarms are those that a report leaves out.
			alarm(1, names[1]);
			for (const id of raisers) alarm(id, names[0]);
			await boards.advance(30_000);
			for (let second = 0; second < 40; second++) {
				for (const list of listed()) assert.deepEqual(list.map(({ name }) => name).sort(), names.slice(1));
				await boards.advance(1000);
			}
			for (const { text } of isFull ? [] : listed().flat()) assert.equal(text, "cold");
		});
});

describe("the problems of a node", () => {
	it("have a worn flash", async () => {
		const { boards, messages, sendersListed } = await start();
		await sendersListed();
		Object.defineProperty(boards.all[1].member?.journal.medium, "isWorn", { value: true });
		await boards.advance(20_000);
		assert.deepEqual(messages(), ["FLASH_WORN: replace the board (board 2)"]);
	});

	it("have a broken spare path, but not that to a dead board", async () => {
		const { boards, site } = await start({ key: true, spareChannel: 6 });
		const [first, second, third] = boards.all;
		third.cutPower();
		await boards.advance(MINUTE_MS);
		await site.shows("NO_ANSWER at 3", [first, second], 0);
		third.chip.hearFrame = () => {};
		third.powerOn();
		const broken = "NO_SPARE_PATH at 1, NO_SPARE_PATH at 2, NO_SPARE_PATH at 3";
		await boards.until(({ all }) => all.every((board) => site.listOf(board) === broken), MINUTE_MS);
		Reflect.deleteProperty(third.chip, "hearFrame");
		await site.shows("");
	});
});
