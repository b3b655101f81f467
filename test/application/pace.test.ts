/** The limit of the posts over several days. test/host/testing/chatter.test.ts has whole boards. */
import assert from "node:assert/strict";
import { END_MS, REMINDED, SEEN, SENT, UNCERTAIN } from "../../application/alerts/entry.ts";
import { Ledger } from "../../application/alerts/ledger.ts";
import type { Problem } from "../../core/wire/problems.ts";

const MINUTE_MS = 60_000;
const DAY = 1440;

type Source = (minute: number) => Problem[];

/** Problems that are active for `lasting` of every `period` minutes, each `shift` minutes after the one before. */
function returning(code: string, count: number, period: number, lasting: number, shift = 0): Source {
	const all = Array.from({ length: count }, (_, at) => ({ board: 1, code, name: `${code} ${at}`, text: "" }));
	return (minute) => all.filter((_, at) => (minute + at * shift) % period < lasting);
}

const PIT = { board: 2, code: "ALARM", name: "pit", text: "full" };
const floods: Source = (minute) => (minute % 144 >= 100 && minute % 144 < 120 ? [PIT] : []);

/** @returns the posts of a board whose server answers at once, and refuses each post in the first `downMinutes` */
function postsOf(minutes: number, source: Source, senders = 1, downMinutes = 0) {
	const ledger = Object.assign(new Ledger(), { remindMs: 15 * MINUTE_MS, senders });
	const turns = { turnMs: (_: unknown, readyMs: number) => readyMs };
	const posts: { minute: number; name: string; kind: string }[] = [];
	for (let minute = 0; minute < minutes; minute++) {
		const nowMs = (minute + 1) * MINUTE_MS;
		for (let isWhole = false; !isWhole;) isWhole = ledger.see(source(minute), () => "cleared", nowMs);
		while (ledger.countNext(nowMs));
		ledger.pace.tick(nowMs);
		ledger.followCauses({ isEnding: () => false }, nowMs);
		ledger.closeEnded(END_MS, nowMs + END_MS);
		for (let entry = ledger.due(nowMs + END_MS, turns); entry?.next; entry = ledger.due(nowMs + END_MS, turns)) {
			if (minute >= downMinutes) posts.push({ minute, name: entry.problem.name, kind: entry.next });
			ledger.settle(entry, entry.next, minute < downMinutes ? 503 : 200, nowMs + (minute < downMinutes ? END_MS : 0));
		}
	}
	return posts;
}

function mostInADay(posts: readonly { minute: number }[]): number {
	return Math.max(...posts.map((first, at) => posts.slice(at).filter((one) => one.minute < first.minute + DAY).length));
}

describe("the pace of posts", () => {
	for (const [title, source] of Object.entries({
		"an alarm that chatters": returning("ALARM", 1, 2, 1),
		"ten alarms that chatter": returning("ALARM", 10, 2, 1),
		"ten alarms that come each hour": returning("ALARM", 10, 60, 30, 6),
		"five boards that flap": returning("NO_ANSWER", 5, 4, 2, 1),
		"five boards that flap slowly": returning("NO_ANSWER", 5, 60, 12, 12),
	})) {
		it(`tells ten floods at once on each of three days, in fewer than 250 posts a day, beside ${title}`, () => {
			const posts = postsOf(3 * DAY, (minute) => [...source(minute), ...floods(minute)]);
			const begins = posts.filter(({ kind, name }) => name === "pit" && kind === "begin").map(({ minute }) => minute);
			assert.deepEqual(
				begins,
				Array.from({ length: 30 }, (_, at) => 100 + 144 * at),
			);
			assert.ok(mostInADay(posts) < 250, `${mostInADay(posts)}`);
		});

		it(`makes the last word true within four hours, beside ${title}`, () => {
			const stuck = { ...PIT, name: "stuck" };
			const both = (minute: number) => [...(minute % 2 === 0 ? [PIT, stuck] : []), ...source(minute)];
			const posts = postsOf(6 * 60, (minute) => (minute < 120 ? both(minute) : [stuck, ...source(minute)]));
			const lastOf = (wanted: string) => posts.filter(({ name }) => name === wanted).at(-1);
			assert.equal(lastOf("pit")?.kind, "end");
			assert.ok(lastOf("stuck")?.kind !== "end" && (lastOf("stuck")?.minute ?? 0) >= 120);
		});
	}

	it("tells of a dead board at once, beside ten alarms that each stand for half of every hour", () => {
		const dead = returning("NO_ANSWER", 1, DAY, DAY);
		const source = (minute: number) => [
			...returning("ALARM", 10, 60, 30, 6)(minute),
			...(minute < 2 * DAY ? [] : dead(0)),
		];
		assert.equal(postsOf(2 * DAY + 1, source).at(-1)?.name, "NO_ANSWER 0");
	});

	for (const senders of [1, 3, 7])
		it(`stays below 250 a day with 72 different alarms, if ${senders} boards send each post`, () => {
			const most = senders * mostInADay(postsOf(2 * DAY, returning("ALARM", 72, 240, 60, 3), senders));
			assert.ok(most > 150 && most < 250, `${most}`);
		});

	it("posts the end of three alarms within six minutes after their chatter, beside new problems", () => {
		const doors = returning("ALARM", 3, 2, 1);
		const boards = returning("NO_ANSWER", 7, DAY, DAY);
		const posts = postsOf(46, (minute) => [...(minute < 40 ? doors(minute) : []), ...(minute > 30 ? boards(0) : [])]);
		const lastKinds = doors(0).map((door) => posts.filter(({ name }) => name === door.name).at(-1)?.kind);
		assert.deepEqual(lastKinds, ["end", "end", "end"]);
	});

	it("keeps one copy of a short alarm that has waited among fifty others", () => {
		const ledger = new Ledger();
		const others = returning("ALARM", 50, 1, 1)(0);
		for (const list of [[...others, PIT, { ...PIT, board: 3 }], others]) while (!ledger.see(list, () => "cleared", 1));
		assert.deepEqual(
			ledger.entries.flatMap(({ id, next }) => (next === "end" ? id : [])),
			["2 ALARM pit"],
		);
	});

	it("tells of each alarm within six minutes after an outage of the server, however often it has come meanwhile", () => {
		const alarms = returning("ALARM", 10, 2, 1);
		const posts = postsOf(66, (minute) => (minute < 59 ? alarms(minute) : []), 1, 60);
		assert.equal(new Set(posts.map(({ name }) => name)).size, 10);
	});

	it('keeps a "Seen" whose write has lost against the record of a reminder', () => {
		const ledger = new Ledger();
		ledger.read(0, new Map([["2 ALARM pit", SENT]]), true, 1);
		ledger.entries[0].acknowledge();
		ledger.read(0, new Map([["2 ALARM pit", REMINDED]]), false, 2);
		assert.equal(ledger.entries[0].state, SEEN);
	});

	it("lets the boards that know its text end an untold alarm from before the boot", () => {
		const ledger = new Ledger();
		ledger.read(0, new Map([["2 ALARM pit", UNCERTAIN]]), true, 1);
		assert.equal(ledger.entries[0].isHearsay, true);
	});

	for (const [occurrences, isDue] of [
		[4, true],
		[12, false],
	] as const)
		it(`${isDue ? "tells" : "holds back"} occurrence ${occurrences} of an alarm from before the boot, on a busy day`, () => {
			const ledger = new Ledger();
			ledger.pace.saved = [25 * 20 * MINUTE_MS, 0, 0, 0, ""];
			ledger.pace.count("2 ALARM pit", occurrences, 1);
			ledger.read(0, new Map([["2 ALARM pit", UNCERTAIN]]), true, 1);
			ledger.see([], () => "cleared", 1);
			while (ledger.countNext(1));
			assert.equal(ledger.due(MINUTE_MS, { turnMs: (_, readyMs) => readyMs })?.next, isDue ? "end" : undefined);
		});

	it('does not remind of a standing alarm whose post and "Seen" it has read as one change', () => {
		const ledger = new Ledger();
		ledger.pace.count("2 ALARM pit", 12, 1);
		ledger.read(0, new Map([["2 ALARM pit", UNCERTAIN]]), true, 1);
		ledger.see([PIT], () => "cleared", MINUTE_MS);
		while (ledger.countNext(MINUTE_MS));
		ledger.read(0, new Map([["2 ALARM pit", SEEN]]), false, 9 * MINUTE_MS);
		ledger.followCauses({ isEnding: () => false }, 12 * MINUTE_MS);
		assert.deepEqual([ledger.entries[0].outlastsChatter, ledger.entries[0].next], [true, undefined]);
	});

	it("forgets that an alarm has chattered after two days", () => {
		const posts = postsOf(2 * DAY + 120, (minute) => (minute % 2 === 0 && minute % (2 * DAY + 100) < 60 ? [PIT] : []));
		assert.equal(posts.filter(({ kind, minute }) => minute > DAY && kind === "begin").length, 10);
	});
});
