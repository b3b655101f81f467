/** An alarm stands until the program has judged its cause again, whatever happens to the board that has raised it. */
import assert from "node:assert/strict";
import type { Board } from "../../../host/testing/board.ts";
import { MINUTE_MS, start } from "./alert-site.ts";
import type { Kit } from "./any-program.ts";
import { CONTACT, ProblemSite } from "./problem-site.ts";

const WARM = "too warm";
type Reading = (isWarm: boolean) => unknown;

/** Programs that read a freezer: each gives the time between its readings, and what it does with one. */
const PROGRAMS: Record<string, (kit: Kit, options: { site: boolean }) => [number, Reading]> = {
	"reads once a minute": ({ alarm, cluster }, options) => [
		MINUTE_MS,
		(isWarm) => alarm(cluster, "freezer", isWarm ? WARM : undefined, options),
	],
	"has two delays in a row, and a sensor that starts late": ({ alarm, cluster, delay }, options) => {
		const debounced = delay(cluster, { onMs: 20_000, offMs: 5000 });
		const staysWarm = delay(cluster, { onMs: 40_000 });
		let readings = 0;
		// The first readings are missing, and so is a later one.
		const hasReading = () => ++readings > 3 && readings !== 10;
		return [
			1000,
			(isWarm) => alarm(cluster, "freezer", staysWarm(debounced(hasReading() && isWarm)) ? WARM : undefined, options),
		];
	},
};

/** @returns a program for `ProblemSite` in which only board 2 has the freezer */
function freezerOf(program: (typeof PROGRAMS)[string], site: boolean) {
	const freezer = { isWarm: true };
	const main = (kit: Kit, { id }: Board) => {
		if (id !== 2) return;
		const [everyMs, read] = program(kit, { site });
		kit.Timer.repeat(() => read(freezer.isWarm), everyMs);
	};
	return { freezer, main };
}

async function staysOpen({ boards }: ProblemSite, milliseconds: number): Promise<void> {
	const hasClosed = await boards.pass(() => boards.high(CONTACT).length > 0, milliseconds);
	assert.ok(!hasClosed, `the contact of board ${boards.high(CONTACT)[0]?.id} has closed`);
}

describe("an alarm whose board restarts", () => {
	for (const [kind, program] of Object.entries(PROGRAMS))
		for (const isOfSite of [false, true])
			it(`stands as ${isOfSite ? "one of the site" : "a plain one"} if the program ${kind}`, async () => {
				const { freezer, main } = freezerOf(program, isOfSite);
				const { boards, messages, site, taken } = await start({}, { more: main });
				await boards.until(() => messages().length > 0, 2 * MINUTE_MS);
				await boards.advance(5000);
				const { length } = taken;
				await site.restart(boards.all[1]);
				await staysOpen(site, 100_000);
				for (const board of boards.all) board.powerOn();
				await staysOpen(site, 100_000);
				assert.deepEqual(taken.slice(length), []);
				freezer.isWarm = false;
				await site.shows("", boards.all, 80_000);
			});

	for (const isOfSite of [false, true])
		it(`stands as ${isOfSite ? "one of the site" : "a plain one"} with a full store, and without alerts`, async () => {
			const { boards, fill, site } = await start({}, { mute: [1, 2, 3] });
			await fill();
			await site.on(boards.all[1], ({ alarm, cluster }) => alarm(cluster, "freezer", WARM, { site: isOfSite }));
			await boards.advance(5000);
			for (let cuts = 0; cuts < 2; cuts++) {
				for (const board of boards.all) board.powerOn();
				await staysOpen(site, 20_000);
				await site.shows(isOfSite ? /ALARM freezer at 0/ : /ALARM freezer at 2/);
			}
		});

	it("stands without a majority, and while the program cannot read the key that latches it", async () => {
		const site = await ProblemSite.start({}, (one) => {
			one.main = ({ alarm, cluster, Timer }, { id }) =>
				id === 2 && Timer.repeat(() => alarm(cluster, "leak", cluster.get("leak")), 1000);
		});
		const { boards } = site;
		await boards.wait(site.leader.cluster.put("leak", "wet"));
		await site.shows("ALARM leak at 2");
		for (const board of boards.all) board.cutPower();
		boards.all[1].powerOn();
		await boards.advance(MINUTE_MS);
		assert.equal(site.listOf(boards.all[1]), "ALARM leak at 2, NO_MAJORITY at 2");
	});

	it("stands while the program crashes, is left out, or follows no list and says nothing", async () => {
		const site = await ProblemSite.start({}, (one) => one.deaf.add(2));
		const [one, two] = site.boards.all;
		await site.on(two, ({ alarm, cluster }) => alarm(cluster, "freezer", WARM));
		await site.shows("ALARM freezer at 2", [one]);
		await site.restart(two);
		await staysOpen(site, 30_000);
		site.main = () => {
			throw new Error("planted");
		};
		two.powerOn();
		await site.shows("ALARM freezer at 2, PROGRAM_LEFT_OUT at 2", [one], 2 * MINUTE_MS);
	});

	it("ends soon if its cause has gone meanwhile, and does not return", async () => {
		const { freezer, main } = freezerOf(PROGRAMS["has two delays in a row, and a sensor that starts late"], false);
		const site = await ProblemSite.start({}, (one) => (one.main = main));
		const two = site.boards.all[1];
		await site.shows("ALARM freezer at 2", undefined, 2 * MINUTE_MS);
		freezer.isWarm = false;
		two.powerOn();
		await site.shows("", undefined, 25_000);
		two.powerOn();
		await site.boards.advance(10_000);
		assert.deepEqual(site.lists.get(two), [[]]);
	});

	it("stands while the program says that it cannot judge", async () => {
		const { alarm, boards, site } = await start();
		alarm(2, "freezer", WARM);
		await site.shows("ALARM freezer at 2");
		alarm(2, "freezer", undefined);
		boards.all[1].powerOn();
		await boards.advance(5000);
		alarm(2, "freezer", null);
		await staysOpen(site, MINUTE_MS);
	});

	it("is ended by a person, unless the program raises it again", async () => {
		const { alarm, boards, put, site } = await start();
		const long = "a name that is too long to be shown whole";
		await put("balsa/reset", "2");
		alarm(2, "door", "open");
		await site.on(boards.all[1], ({ alarm, cluster }) => {
			for (const name of ["error 1", "error 2", long]) alarm(cluster, name, "x");
		});
		await site.shows(/error 1.*door/);
		await site.restart(boards.all[1]);
		await boards.advance(30_000);
		for (const request of ["1,3 error 2", "2 error 1", `1,2 ${long}`]) {
			await put("balsa/reset", request);
			await boards.advance(2000);
		}
		await site.shows("ALARM error 2 at 2, ALARM door at 2");
		await put("balsa/reset", "2");
		await site.shows("ALARM door at 2");
		await staysOpen(site, 20_000);
		await site.restart(boards.all[1]);
		await boards.advance(5000);
		assert.equal(site.listOf(boards.all[1]), "ALARM door at 2");
	});
});
