/**
 * The list of problems, alarms and the fault contact, on simulated boards. BALSA_CONTACT_MINUTES=1440 makes the last test a
 * whole day, and BALSA_SEED chooses another seed.
 */
import assert from "node:assert/strict";
import type { Board } from "../../../host/testing/board.ts";
import { Random } from "../../../sim/random.ts";
import { start } from "./alert-site.ts";
import type { Kit } from "./any-program.ts";
import { untilStarted } from "./one-board.ts";
import { CONTACT, ProblemSite } from "./problem-site.ts";

const seed = Number(process.env["BALSA_SEED"] ?? 1);
const MINUTES = Number(process.env["BALSA_CONTACT_MINUTES"] ?? 6);

function planted(): never {
	throw new Error("planted");
}

async function fill({ cluster }: Kit): Promise<void> {
	for (
		let at = 0;
		await cluster.put(`filler${at}`, "").then(
			() => true,
			() => false,
		);
	)
		at++;
}

/** Starts a healthy site with 5 % loss. The seed chooses a board that follows no list, and will have the problem. */
async function site(main?: ProblemSite["main"], options = {}) {
	const id = 1 + (seed % 3);
	const made = await ProblemSite.start({ seed, ...options }, (one) => {
		one.deaf.add(id);
		one.main = main ?? one.main;
	});
	const { all } = made.boards;
	for (const board of all) board.setLink({ loss: 0.05 });
	const others = all.filter((board) => board.id !== id);
	await made.shows("", others);
	return { site: made, boards: made.boards, sick: all[id - 1], id, others };
}

describe("the list of problems and the fault contacts", () => {
	it("have an alarm with its text until it is cleared, without a gap in an election", async () => {
		const { boards, id, others, sick, site: s } = await site(undefined, { key: true });
		await s.on(sick, ({ alarm, cluster }) => alarm(cluster, "cellar", "41 °C 🌱 <b>"));
		await s.shows(`ALARM cellar at ${id}`, others);
		const [lists] = others.map((board) => s.lists.get(board) ?? []);
		assert.deepEqual(lists.at(-1), [{ code: "ALARM", board: id, name: "cellar", text: "41 °C 🌱 <b>" }]);
		const count = lists.length;
		for (let round = 0; round < 3; round++) {
			s.leader.pause(4000);
			await boards.advance(15_000);
		}
		assert.equal(lists.length, count);
		await s.on(sick, ({ alarm, cluster }) => alarm(cluster, "cellar", "42 °C"));
		await boards.until(() => lists.at(-1)?.[0].text === "42 °C", 10_000);
		await s.on(sick, ({ alarm, cluster }) => alarm(cluster, "cellar", undefined));
		await s.shows("", others, 10_000);
	});

	it("bound the alarms, and write nothing for one that flaps a thousand times", async () => {
		const { boards, others, sick, site: s } = await site();
		const lastIndex = () => s.leader.member?.raft.log.lastIndex;
		const before = lastIndex();
		let flaps = 0;
		await s.on(sick, ({ alarm, cluster, Timer }) =>
			Timer.repeat(() => flaps < 1000 && alarm(cluster, "door", ++flaps % 2 ? "open" : undefined), 10),
		);
		await boards.until(() => flaps === 1000);
		await s.shows("", others);
		assert.equal(lastIndex(), before);
		await s.on(sick, ({ alarm, cluster }) => {
			for (let at = 0; at < 16; at++) alarm(cluster, `sensor ${at}`, "\ud83c🌱".repeat(500));
			assert.throws(() => alarm(cluster, "door", false as never), /must be a string/);
		});
		await s.shows(/sensor 0 .*sensor 15 /, others);
	});

	it("have all alarms of seven boards by shortening their texts, which are whole again when there is room", async () => {
		const { alarm, boards, site } = await start({ boards: 7 });
		const rooms = Array.from({ length: 12 }, (_, at) => `room ${at}`);
		const textsAtBoard7 = () =>
			(site.lists.get(boards.all[0])?.at(-1) ?? []).filter(({ board }) => board === 7).map(({ text }) => text);
		for (const { id } of boards.all) for (const room of rooms) alarm(id, room, "is far too warm");
		await boards.advance(15_000);
		assert.equal(textsAtBoard7().length, 12);
		assert.ok(textsAtBoard7().every((text) => text.endsWith("…")));
		for (const id of [1, 2, 3]) for (const room of rooms) alarm(id, room);
		await boards.advance(15_000);
		assert.deepEqual(textsAtBoard7(), Array(12).fill("is far too warm"));
	});

	it("have a silent member, which lists that it has no majority, and its own alarm and lone job", async () => {
		const s = await ProblemSite.start({ seed }, (one) => {
			one.main = ({ cluster }) => cluster.lead("sump", { allowManyHoldersAfterMs: 5000 });
		});
		await s.shows("");
		const alone = s.leader;
		const { id } = alone;
		s.boards.split(alone);
		await s.on(alone, ({ alarm, cluster }) => alarm(cluster, "water", "high"));
		await s.shows(
			`NO_ANSWER at ${id}`,
			s.boards.all.filter((board) => board !== alone),
			29_900,
		);
		await s.shows(`ALARM water at ${id}, JOB_WITHOUT_MAJORITY sump at ${id}, NO_MAJORITY at ${id}`, [alone], 0);
		s.boards.heal();
		await s.shows(`ALARM water at ${id}`);
	});

	it("have a dead member although no leader lasts, but not a living one that never reports", async () => {
		const s = await ProblemSite.start({ boards: 5, seed }, (one) => one.deaf.add(4));
		const listeners = s.boards.all.slice(0, 3);
		const changeLeaders = async (count: number) => {
			for (let round = 0; round < count; round++) {
				s.leader?.pause(2500);
				await s.boards.advance(8000);
			}
		};
		await s.shows("", listeners);
		await changeLeaders(6);
		for (const board of listeners) assert.deepEqual(s.lists.get(board), [[]]);
		s.boards.all[4].cutPower();
		await changeLeaders(5);
		await s.shows("NO_ANSWER at 5", listeners, 0);
		s.boards.all[4].powerOn();
		await changeLeaders(2);
		await s.shows("", listeners, 0);
	});

	it("keep the contact of a restarted leader open while a member is dead", async () => {
		const s = await ProblemSite.start({ boards: 5, seed });
		const [dead] = s.boards.all.filter((board) => board !== s.leader);
		const living = s.boards.all.filter((board) => board !== dead);
		dead.cutPower();
		await s.shows(`NO_ANSWER at ${dead.id}`, living);
		s.leader.powerOn();
		assert.ok(!(await s.boards.pass(() => living.some((board) => board.pin(CONTACT) === 1), 40_000)));
		dead.powerOn();
		await s.shows("", s.boards.all, 10_000);
	});

	it("have a program that is left out", async () => {
		const { id, others, sick, site: s } = await site();
		s.main = ({ Timer }, board) => board === sick && Timer.set(planted, 100);
		await s.restart(sick);
		await s.shows(`PROGRAM_LEFT_OUT at ${id}`, others);
	});

	it("have a job that no board can start, until one board runs it", async () => {
		const { boards, others, sick, site: s } = await site();
		const mended = new Set<Board>();
		for (const board of boards.all)
			await s.on(board, ({ cluster }) =>
				cluster.lead("pump", { onStart: () => mended.has(board) || planted(), onStop() {} }),
			);
		await s.shows("JOB_FAILS pump at 1, JOB_FAILS pump at 2, JOB_FAILS pump at 3", others);
		const lists = s.lists.get(others[0]) ?? [];
		const count = lists.length;
		assert.equal(lists.at(-1)?.[0].text, "Error: planted");
		await boards.advance(130_000);
		assert.equal(lists.length, count, "the list is steady through the backoff");
		mended.add(sick);
		await boards.until(() => sick.jobs.has("pump"), 70_000);
		await s.shows("", others);
	});

	it("have a job whose start fails only after a while", async () => {
		const s = await ProblemSite.start({ seed }, (one) => {
			one.main = ({ cluster, Timer }) => {
				const onStart = () => new Promise((resolve) => Timer.set(resolve, 15_000)).then(planted);
				return cluster.lead("pump", { onStart, onStop() {} });
			};
		});
		await s.shows(/JOB_FAILS/, s.boards.all, 120_000);
		assert.equal(await s.boards.pass(() => s.boards.high(CONTACT).length > 0, 60_000), false);
	});

	it("do not have a job that one board declines each time", async () => {
		let declines = 0;
		const s = await ProblemSite.start({ seed }, (one) => {
			one.main = ({ cluster }, { id }) =>
				cluster.lead("pump", { onStart: () => id === 1 && ++declines && planted(), onStop() {} });
		});
		const [first, ...others] = s.boards.all;
		while (declines < 3) {
			await s.boards.advance(15_000);
			await s.restart(others.find((board) => board.jobs.has("pump")) as Board);
		}
		await s.boards.advance(5000);
		assert.deepEqual(s.lists.get(first), [[]]);
	});

	it("have items that are set aside, also after a power cut of all boards, until they are retried", async () => {
		let isBroken = true;
		const {
			boards,
			id,
			others,
			sick,
			site: s,
		} = await site(({ cluster, Queue }, board) => {
			if (board.id === 1 + (seed % 3)) new Queue(cluster, "beds").work(() => isBroken && planted(), { tries: 1 });
		});
		await s.on(sick, ({ cluster, Queue }) => new Queue(cluster, "beds").push("bed 3"));
		await s.shows(`ITEMS_SET_ASIDE beds at ${id}`, others);
		for (const board of boards.all) board.cutPower();
		for (const board of boards.all) board.powerOn();
		await untilStarted(boards);
		await s.shows(`ITEMS_SET_ASIDE beds at ${id}`, others);
		isBroken = false;
		await s.on(sick, ({ cluster, Queue }) => new Queue(cluster, "beds").retry());
		await s.shows("", others);
	});

	it("have the writes that a full store refuses, until there is room", async () => {
		const { id, others, sick, site: s } = await site();
		await s.on(sick, ({ cluster, Queue }) => new Queue(cluster, "beds").push("bed 3"));
		await s.on(sick, ({ cluster }) => cluster.delete(`balsa/receipt/${id}`));
		// As members of release 0.8.0, which let the store fill to its last key.
		for (const { member } of s.boards.all) delete member?.store.keys.hasSpare;
		await s.on(sick, fill);
		await s.on(sick, ({ cluster, pulseCounter, Queue }) => {
			cluster.lead("pump");
			pulseCounter(cluster, "litres", { seconds: 1 }).add();
			new Queue(cluster, "beds").work(() => {});
		});
		const names = ['lead("pump")', "the count of litres", "the queue beds"];
		await s.shows(names.map((name) => `WRITE_REFUSED ${name} at ${id}`).join(", "), others);
		await s.on(sick, async ({ cluster }) => {
			for (let at = 0; at < 10; at++) await cluster.delete(`filler${at}`);
		});
		await s.shows("", others);
	});

	it("open the contact of a program that hangs, and close it again afterwards", async () => {
		const { boards, others, site: s } = await site();
		const [board] = others;
		board.pause(12_000);
		await boards.until(() => board.pin(CONTACT) === 0, 5100);
		await s.shows("", others, 10_000);
	});

	it("begin with the others' problems on a board that follows only later", async () => {
		const { boards, id, others, sick, site: s } = await site();
		await s.on(others[0], ({ alarm, cluster }) => alarm(cluster, "cellar", "too warm"));
		await s.on(sick, ({ alarm, cluster }) => alarm(cluster, "door", "open"));
		await s.shows(new RegExp(`door at ${id}`), others);
		const lengths: number[] = [];
		await s.on(sick, ({ alarm, cluster, problems }) => {
			alarm(cluster, "door", undefined);
			problems(cluster, (list) => lengths.push(list.length));
		});
		await boards.advance(6000);
		assert.deepEqual([lengths.includes(0), lengths.at(-1)], [false, 1]);
	});

	it("cost no request while no program follows the list and all is well", async () => {
		const s = await ProblemSite.start({ seed }, (one) => [1, 2, 3].map((id) => one.deaf.add(id)));
		const requestsIn = async (milliseconds: number) => {
			const count = () => s.leader.member?.requests.answers.responder.requests ?? Number.NaN;
			const before = count();
			await s.boards.advance(milliseconds);
			return count() - before;
		};
		assert.equal(await requestsIn(20_000), 0);
		await s.on(s.leader, ({ alarm, cluster }) => alarm(cluster, "cellar", "too warm"));
		assert.ok((await requestsIn(5000)) > 0);
		await s.on(s.leader, ({ alarm, cluster }) => alarm(cluster, "cellar", undefined));
		await s.boards.advance(2000);
		assert.equal(await requestsIn(20_000), 0);
	});

	it(`keep the contacts closed, and give nothing to post, for ${MINUTES} minutes of loss, elections and rolling restarts`, async function () {
		this.timeout(60_000 + 1000 * MINUTES);
		let restarting: Board | undefined;
		let isWatching = false;
		const rule = (): boolean =>
			!isWatching || s.boards.all.every((board) => board === restarting || board.pin(CONTACT) === 1);
		const options = { seed, radio: "realistic" as const, rule };
		const posting = await start(options, {
			alerts: { remindMinutes: 1 },
			more: ({ cluster }) => cluster.lead("pump"),
		});
		const s: ProblemSite = posting.site;
		const { boards } = s;
		const random = new Random(seed);
		for (const board of boards.all) board.setLink({ loss: 0.05 });
		await s.shows("");
		isWatching = true;
		for (const endMs = boards.nowMs + 60_000 * MINUTES; boards.nowMs < endMs;) {
			const { leader } = s;
			leader?.setLink({ loss: 1 });
			await boards.advance(random.between(3000, 6000));
			leader?.setLink({ loss: 0.05 });
			await boards.advance(random.between(10_000, 60_000));
			for (restarting of boards.all) {
				await s.restart(restarting);
				await boards.until(() => restarting?.pin(CONTACT) === 1);
			}
			restarting = undefined;
			await boards.advance(random.between(10_000, 60_000));
		}
		assert.deepEqual(posting.messages(), []);
	});
});
