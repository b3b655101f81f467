/** The list of events on simulated boards. test/site/events.ts has it under random faults. */
import assert from "node:assert/strict";
import { EVENTS, type Line, SHARD_BYTES, STANDING, stampOf } from "../../../application/events/lines.ts";
import { bytesOfLines, linesOf, withLine } from "../../../application/events/room.ts";
import { THE_SITE } from "../../../core/wire/problems.ts";
import { eventsIn, withPowerCuts } from "../../../host/entities/events.ts";
import type { Board } from "../../../host/testing/board.ts";
import { Random } from "../../../sim/random.ts";
import { MINUTE_MS, start } from "../testing/alert-site.ts";
import type { Kit } from "../testing/any-program.ts";

const BOOTS = [1, 2, 3].map((id) => `Board ${id} started when its power came on`);

async function site({ more = (_: Kit): unknown => 0, ofSite = false, isKept = (): boolean => true } = {}) {
	const started = await start(
		{},
		{
			mute: [1, 2, 3],
			ofSite,
			entities: { speed: { type: "number", min: 0, max: 9 } },
			more(kit) {
				if (isKept()) kit.keepEvents(kit.cluster);
				kit.timeOfDay(kit.cluster);
				more(kit);
			},
		},
	);
	await started.boards.advance(20_000);
	const events = async () => eventsIn((await started.page(started.site.leader)).events ?? "");
	return { ...started, events, words: async () => (await events()).map(({ message }) => message) };
}

describe("the list of events", function () {
	this.timeout(120_000);

	it("tells of a night in a full store, with the true times, also after a power cut", async () => {
		const more = ({ cluster }: Kit) => cluster.lead("pump").output(4).write(1);
		const { alarm, boards, events, fill, put } = await site({ more, ofSite: true });
		await put("speed", "1");
		await fill();
		const [{ length }, [holder]] = [await events(), boards.high(4)];
		const fromMs = boards.network.startMs + boards.nowMs;
		await boards.usePage(holder, { speed: "7" });
		for (const act of [() => alarm(1, "pit", "too\thigh\n"), () => alarm(1, "pit"), () => holder.cutPower()]) {
			await boards.advance(MINUTE_MS);
			act();
		}
		await boards.advance(MINUTE_MS);
		const [heir] = boards.high(4);
		for (const board of boards.all) if (board !== holder) board.powerOn();
		await boards.advance(2 * MINUTE_MS);
		const told = (await events())
			.slice(length)
			.filter(({ code }) => code !== "NO_SPACE" && code !== "WRITE_REFUSED")
			.map(({ message, utcMs }) => `${Math.abs(Math.round((Number(utcMs) - fromMs) / MINUTE_MS))} ${message}`);
		assert.deepEqual(told.slice(0, 5), [
			"0 speed: set to 7 from the page",
			"1 pit: too high ",
			"2 Over: pit",
			`3 Board ${heir.id} took charge of “pump”`,
			`3 a board does not answer (board ${holder.id})`,
		]);
		assert.deepEqual(
			told
				.slice(5)
				.filter((line) => !line.includes("charge"))
				.sort(),
			BOOTS.filter((_, at) => at + 1 !== holder.id).map((boot) => `4 ${boot}`),
		);
	});

	it("keeps what a board has seen in an outage, and gives no time that nobody knew", async () => {
		const { alarm, boards, events } = await site();
		boards.setWifi(false);
		for (const text of ["wet", undefined, undefined]) {
			alarm(2, "floor", text);
			await boards.advance(MINUTE_MS);
		}
		boards.setWifi(true);
		await boards.advance(2 * MINUTE_MS);
		boards.setInternet(false);
		for (const board of boards.all) board.powerOn();
		await boards.advance(40_000);
		// All boards have lost their majority, which is one event of the site.
		const own = (await events()).filter(({ board }) => board === 2 || board === THE_SITE).slice(1);
		assert.deepEqual(
			own.map(({ code, kind, utcMs }) => [kind, code, utcMs && Math.round((utcMs - Number(own[0].utcMs)) / MINUTE_MS)]),
			[
				["begun", "ALARM", 0],
				["begun", "NO_MAJORITY", 0],
				["ended", "ALARM", 1],
				["ended", "NO_MAJORITY", 3],
				["restart", undefined, null],
			],
		);
	});

	for (const lacking of ["setWifi", "setInternet"] as const)
		it(`gets the true times of a power cut's events when the clock comes late, after ${lacking}`, async () => {
			const { alarm, boards, events } = await site();
			const { length } = await events();
			const fromMs = boards.network.startMs + boards.nowMs;
			for (const board of boards.all) board.powerOn();
			boards.setInternet(false);
			boards[lacking](false);
			await boards.advance(20_000);
			boards.setWifi(true);
			for (const text of lacking === "setInternet" ? ["wet", undefined] : []) {
				alarm(2, "floor", text);
				await boards.advance(MINUTE_MS);
			}
			await boards.advance(20_000);
			boards.setInternet(true);
			await boards.advance(5 * MINUTE_MS);
			const told = (await events())
				.slice(length)
				.map(({ message, utcMs }) => `${utcMs && Math.abs(Math.round((utcMs - fromMs) / 20_000))} ${message}`);
			const floor = lacking === "setInternet" ? ["1 floor: wet (board 2)", "4 Over: floor (board 2)"] : [];
			assert.deepEqual(told.sort(), [...BOOTS.map((boot) => `0 ${boot}`), ...floor]);
		});

	for (const [raisers, awayMs] of [
		[[1, 2], 90_000],
		[[1, 2], 53_000],
		[[1], 90_000],
	] as const)
		it(`has an alarm of boards ${raisers} once if board 1 is cut off until ${awayMs} ms after its cause`, async () => {
			const { alarm, boards, words } = await site({ ofSite: true });
			// The second time, the list already has an earlier occurrence.
			for (let night = 0; night < 2; night++) {
				boards.split(boards.all[0]);
				for (const id of raisers) alarm(id, "pit", "full");
				await boards.advance(30_000);
				for (const id of raisers) alarm(id, "pit");
				await boards.advance(awayMs);
				boards.heal();
				await boards.advance(90_000);
			}
			assert.deepEqual(
				(await words()).filter((line) => line.includes("pit")),
				["pit: full", "Over: pit", "pit: full", "Over: pit"],
			);
		});

	// While a member has yet to report to a new leader, no alarm of the site ends.
	for (const elections of [0, 3])
		it(`has an alarm once if a board that missed its end returns to a death and ${elections} elections`, async () => {
			const { alarm, boards, words } = await site({ ofSite: true });
			const [away, victim, other] = boards.all;
			boards.split(away);
			for (const text of ["full", undefined]) {
				for (const id of [1, 2]) alarm(id, "pit", text);
				await boards.advance(text ? 30_000 : 90_000);
			}
			other.powerOn();
			await boards.advance(5000);
			boards.heal();
			await boards.advance(4000);
			victim.cutPower();
			for (let election = 0; election < elections; election++) {
				await boards.advance(15_000);
				other.powerOn();
			}
			await boards.advance(100_000);
			assert.deepEqual(
				(await words()).filter((line) => line.includes("pit")),
				["pit: full", "Over: pit"],
			);
		});

	it("has the change that crashes the program, and goes on without the program", async () => {
		const more = ({ cluster, Timer }: Kit) =>
			Timer.repeat(() => assert.ok(cluster.get("speed") !== "0", "planted"), 1000);
		const { ask, boards, page, words } = await site({ more });
		await ask(boards.all[0], "POST /control", { key: "speed", value: 0, seen: (await page(boards.all[0])).uptimeMs });
		await boards.advance(2 * MINUTE_MS);
		const listed = (await words()).join("\n");
		assert.match(listed, /set to 0.*Board 2 restarted after a crash/s);
		assert.match(listed, /set to 0.*does not run: [^\n]*planted[^\n]*several boards/s);
	});

	it("bounds the writes for a cause that repeats, and still lists another one at once", async () => {
		const { alarm, boards, words } = await site();
		const revisionOf = ({ runtime }: Board) => Number(runtime?.side.applied);
		const before = revisionOf(boards.all[0]);
		for (let change = 0; change < 100; change++) {
			await boards.usePage(boards.all[0], { speed: `${change % 10}` });
			await boards.advance(500);
		}
		assert.ok(revisionOf(boards.all[0]) - before <= 100 + 24);
		alarm(1, "pit", "🌊".repeat(30));
		await boards.advance(4000);
		const all = await words();
		assert.deepEqual([...all.slice(0, 3).sort(), all.at(-1)], [...BOOTS, `pit: ${"🌊".repeat(15)}… (board 1)`]);
	});

	it("lists the begin and the end of each problem while they are too many for one turn", async () => {
		const { alarm, boards, events } = await site();
		const names = [..."abcdefghij"];
		const listed = async (wanted: string) =>
			(await events()).flatMap(({ kind, name }) => (kind === wanted ? name : []));
		for (const name of names) alarm(1, name, "wet");
		await boards.advance(15_000);
		assert.deepEqual((await listed("begun")).sort(), names);
		alarm(1, "a", undefined);
		await boards.advance(45_000);
		assert.deepEqual(await listed("ended"), ["a"]);
	});

	it("uses the one shard for which the store has room, whatever stood there", async () => {
		let isKept = false;
		const { boards, fill, put, words } = await site({ isKept: () => isKept });
		await put(
			`${EVENTS}2`,
			Uint8Array.from({ length: SHARD_BYTES }, (_, at) => 7 * at),
		);
		await fill();
		isKept = true;
		for (const board of boards.all) board.powerOn();
		await boards.advance(90_000);
		assert.deepEqual((await words()).filter((line) => line.includes("power")).sort(), BOOTS);
	});

	it("loses no more to the thousandth repeat than to the first ones, and no standing alarm", () => {
		const shards: (readonly Line[])[] = [[], [], [], []];
		let serial = 2000;
		const add = (name: string, text: string, end = "") => {
			const edit = withLine(shards, { kind: "1", board: 1, name, text, begin: stampOf(++serial, 1.8e12), end });
			if (edit) shards[edit.shard] = edit.lines;
			assert.ok(shards.every((lines) => bytesOfLines(lines).length <= SHARD_BYTES));
			return edit;
		};
		const names = (start: string) => linesOf(shards).filter(({ name }) => name.startsWith(start));
		add("standing", "", STANDING);
		for (let at = 0; at < 100; at++) add(`other ${at}`, "");
		const { length } = names("other");
		for (let at = 0; at < 1000; at++) assert.ok(add("flap", "x".repeat((at * 7) % 23)));
		assert.ok(length > 25 && names("other").length >= length - 8, `${names("other").length} of ${length}`);
		assert.equal(names("standing").length, 1);
	});

	it("has a flood although smaller alarms fill the list, and lists none of those twice", async () => {
		const { alarm, boards, words } = await site();
		for (const id of [1, 2, 3]) for (const name of "abcd") alarm(id, name, "needs service ".repeat(4));
		await boards.advance(30_000);
		alarm(3, "pit", "the water does not fall");
		await boards.advance(5000);
		const listed = await words();
		assert.deepEqual(
			[..."abcdp"].filter((name) => !listed.some((line) => line.startsWith(name))),
			[],
		);
		await boards.advance(1.5 * MINUTE_MS);
		assert.deepEqual(await words(), listed);
		for (const id of [1, 2, 3]) for (const name of "abcd") alarm(id, name);
		await boards.advance(MINUTE_MS);
		assert.deepEqual(
			(await words()).filter((line) => !line.startsWith("Over")),
			listed,
		);
	});

	it("has one event for each outage of the router, and keeps the flood before them", async () => {
		const more = ({ cluster }: Kit) => cluster.lead("fan", { allowManyHoldersAfterMs: 4000 });
		const { alarm, boards, events } = await site({ more });
		alarm(3, "pit", "full");
		for (let outage = 0; outage < 3; outage++) {
			boards.setWifi(false);
			await boards.advance(40_000);
			alarm(3, "pit");
			boards.setWifi(true);
			await boards.advance(80_000);
		}
		const all = await events();
		const boardsOf = (wanted: string) => all.filter(({ code }) => code === wanted).map(({ board }) => board);
		assert.deepEqual([boardsOf("ALARM"), boardsOf("NO_MAJORITY")], [[3, 3], Array(6).fill(0)]);
	});

	it("keeps the last events among many copies of an active alarm", () => {
		const lists: (readonly Line[])[] = [[], [], [], []];
		for (let board = 1; board <= 30; board++) {
			const event = board > 27 ? { kind: "T", end: "" } : { kind: "1", end: STANDING };
			const line = { ...event, board, name: "the pump in the lower pit", text: "", begin: stampOf(board, 1.8e12) };
			const { lines, shard } = withLine(lists, line) ?? assert.fail();
			lists[shard] = lines;
		}
		assert.equal(linesOf(lists).filter(({ kind }) => kind === "T").length, 3);
	});

	it("takes any line, and always keeps the newest four alarms", () => {
		const shards: (readonly Line[])[] = [[], [], [], []];
		const random = new Random(1);
		const alarms: Line[] = [];
		for (let serial = 50_000; serial < 52_000; serial++) {
			const begin = stampOf(serial, 1.8e12);
			const [kind, end] = [random.below(4) ? "11" : "1", random.below(4) ? begin : STANDING];
			const line = { kind, board: 1, name: `${serial}`, text: "x".repeat(Math.min(64, random.below(99))), begin, end };
			const { lines, shard } = withLine(shards, line) ?? assert.fail();
			shards[shard] = lines;
			if (kind === "1") alarms.push(line);
			assert.ok([line, ...alarms.slice(-4)].every((one) => linesOf(shards).includes(one)));
		}
	});

	it("tells of each power cut of the site in one line", () => {
		const boots = ["1\t1.100", "2\t2.101", "2\t3.109", "1\t4.109", "3\t5.200"].map((boot) => `R\t${boot}\t\t\t1\n`);
		const both = "The power came on (Cellar, board 2)";
		const told = withPowerCuts(eventsIn(boots.join("")), { 1: "Cellar" }).map(({ message }) => message);
		assert.deepEqual(told, [both, both, BOOTS[2]]);
	});

	it("reads the lines that release 0.6.0 has stored", () => {
		const lines = `R\t1\t4.0\t\t\t9\n1\t0\t1.tnq3c0\t3.tnq3d0\tpit\t<b>\x1b\n  \nC\t3\t2.tnq600\t\tmode\tauto\n99\t2\t5.0\t${STANDING}\t\t\n`;
		const events = eventsIn(lines, { 1: "Cellar" }, [
			{ type: "switch", key: "mode", name: "Pump", on: "auto", off: "off" },
		]);
		assert.deepEqual(
			events.map(({ message }) => message),
			[
				"pit: <b> ",
				"Over: pit",
				"Pump: switched on from the page",
				"Cellar restarted because its voltage was too low",
				"a board needs attention (board 2)",
			],
		);
	});
});
