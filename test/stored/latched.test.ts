/** Today's boards go on from the latches, marks and counts that make.ts has stored with a release. */
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { leaseOf, outputReading, recordOf } from "../../application/record/value.ts";
import type { Problem } from "../../core/wire/problems.ts";
import type { SiteEvent } from "../../host/entities/events.ts";
import { Golden } from "./golden.ts";
import { FAN, type LatchedTold, METERED, STRIKE, startLatched } from "./latched.ts";
import { memoOf } from "./owner.ts";
import { loadBoards } from "./program.ts";
import { wordedEventsOf } from "./well.ts";

async function boot(golden: Golden, ids = [1, 2, 3]) {
	// With the seed of make.ts, a boot would draw the nonce of a session that the store still has.
	const { boards, made, posts, site } = await startLatched(2);
	loadBoards(golden, "latched", site);
	for (const id of ids) site.board(id).powerOn();
	await boards.advance(15_000);
	await boards.until(() => ids.every((id) => made.has(id)), 1000);
	const listed = async (wanted: string) => {
		let list: readonly Problem[] = [];
		await site.run(2, ({ cluster, problems }) => problems(cluster, (now) => (list = now)));
		return list.flatMap(({ board, code, name, text }) => (code === wanted ? `${board} ${name}: ${text}` : [])).sort();
	};
	return { board: site.board(2), boards, listed, made, posts, site };
}

for (const golden of Golden.having("latched.json"))
	describe(`what the program "latched" stored with ${golden.name}`, () => {
		const told = golden.json<LatchedTold>("latched.json");

		it("has each fault with its cause, and the last known values, without a majority", async () => {
			const { made, site } = await boot(golden, [2]);
			const { pump, settings } = made.get(2)!;
			const known = await site.run(2, () => [pump.faultOf("pipe"), pump.fault, settings.get("settings/heat")]);
			assert.deepEqual(known, ["burst pipe", '41 °C at the "seal"', "on"]);
		});

		it("keeps the job stopped without a second post, and posts its end after a reset", async () => {
			const { boards, posts, site } = await boot(golden);
			const news = () => posts.flatMap(({ board, code, state }) => (code === "JOB_FAULT" ? `${board} ${state}` : []));
			const holders = () => boards.all.filter(({ jobs }) => jobs.has("pump")).map(({ id }) => id);
			await boards.advance(90_000);
			assert.deepEqual([news(), holders()], [[], []]);
			await site.put("balsa/reset", "1,2,3 pump");
			await boards.until(() => holders().length === 1 && news().length > 0, 180_000);
			assert.deepEqual(news(), ["0 ended"]);
		});

		it("keeps the alarms of a board, and obeys only a new request to end one", async () => {
			const { board, boards, listed, site } = await boot(golden);
			assert.equal(board.cluster.get("balsa/reset"), "2 küche");
			await boards.advance(15_000);
			assert.deepEqual(await listed("ALARM"), ["2 küche: wet again", "2 pit: full"]);
			await site.put("balsa/reset", "2 küche");
			await boards.advance(15_000);
			assert.deepEqual(await listed("ALARM"), ["2 pit: full"]);
		});

		it("tells the same events, among them the brown-out and the job that no board can run", async () => {
			const events = wordedEventsOf((await boot(golden, [2, 3])).board);
			const wanted = told.events.filter(({ code }) => code === "BROWN_OUT" || code === "JOB_FAULT");
			assert.deepEqual(
				new Set(wanted.map(({ board, code }) => `${board} ${code}`)),
				new Set(["3 BROWN_OUT", "0 JOB_FAULT"]),
			);
			// Only its words tell a stopped job from the faults of several boards.
			const meaningOf = ({ message, ...event }: SiteEvent) => ({ ...event, isMerged: /several boards/.test(message) });
			for (const old of wanted)
				assert.ok(
					events.some((one) => isDeepStrictEqual(meaningOf(one), { ...meaningOf(one), ...meaningOf(old) })),
					old.message,
				);
		});

		it("remembers the losses of power of one board, and counts on how often an alarm has stood for long", async () => {
			const { board, boards, listed } = await boot(golden);
			assert.deepEqual(await listed("RESTARTS"), ["3 : check its power supply"]);
			const [head, count] = told.longCount.split(":");
			await boards.until(() => memoOf(board).pace?.[4].includes(`${head}:${Number(count) + 1}`), 660_000);
		});

		it("gives no share of a budget whose meter has fallen silent, until its mark is deleted", async () => {
			const { boards, site } = await boot(golden);
			let amount = 0;
			const onAmount = (now: number) => void (amount = now);
			await site.run(3, ({ cluster, fairShare }) => fairShare(cluster, "fuse", { ...METERED, onAmount }));
			await boards.advance(20_000);
			assert.equal(amount, 0);
			await site.run(2, ({ cluster }) => cluster.delete("fuse/.seen"));
			await boards.until(() => amount === METERED.most);
		});

		it("counts on in the record of an announced start, and in that of an output without a job", async () => {
			const { board, boards, site } = await boot(golden, []);
			const records = () => ["fan", "strike"].map((name) => board.cluster.get(`${name}/record`));
			for (const id of [2, 3]) site.board(id).powerOn();
			await boards.until(() => board.cluster.isReady);
			const [fan, strike] = records().map((text) => recordOf(text));
			assert.deepEqual([fan?.state, strike?.state, leaseOf(strike) > 0], ["starting", "on", true]);
			site.board(1).powerOn();
			await boards.until(() => boards.high(FAN).length === 1 && site.board(1).pin(STRIKE) === 1);
			await boards.advance(5000);
			assert.deepEqual(
				records().map((text) => outputReading(text).starts),
				[fan!.starts + 1, strike!.starts + 1],
			);
		});
	});
