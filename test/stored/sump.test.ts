/** Today's boards go on from what make.ts has stored with a release. */
import assert from "node:assert/strict";
import { BASE_LEVEL, HIGHEST_LEVEL } from "../../core/level.ts";
import type { Problem } from "../../core/wire/problems.ts";
import type { Board } from "../../host/exports/testing.ts";
import { Golden } from "./golden.ts";
import { memoOf } from "./owner.ts";
import { loadBoards } from "./program.ts";
import { keysOf, type SumpTold, startSump } from "./sump.ts";
import { eventsOf } from "./well.ts";

const FAULT = "no flow at 41 °C";
const CHANGING = /^balsa\/alerts\/(events|posted)/;
const KEYS_OF_THE_RAISE = [
	["balsa/alerts/senders", "2 3"],
	["balsa/alerts/site/cellar", "wet"],
].map(([key, value]) => [key, Buffer.from(value).toString("hex")]);
/** At level 3, no sender had heard of board 1's fault, and each board had an alarm of its own in place of the site's. */
const NEWS_OF_THE_RAISE = [
	"begun: 0 ALARM cellar",
	"begun: 1 JOB_FAULT pump",
	"ended: 2 ALARM cellar",
	"ended: 3 ALARM cellar",
];

async function boot(golden: Golden, name: string) {
	// With the seed of make.ts, a boot would draw the nonce of a session that the store still has.
	const { boards, jobs, posts, site } = await startSump(2);
	loadBoards(golden, name, site);
	const board = site.board(2);
	const before = memoOf(board);
	for (const each of boards.all) each.powerOn();
	await boards.advance(30_000);
	const news = () =>
		posts.flatMap(({ board, code, name, state }) => (code ? `${state}: ${board} ${code} ${name}` : []));
	return { before, board, boards, jobs, news, posts, site };
}

function levelOf({ member }: Board): number | undefined {
	return member?.raft.configuration.level;
}

for (let level = 1; level <= HIGHEST_LEVEL; level++)
	for (const golden of Golden.having(`sump-level-${level}.json`))
		describe(`what a site at level ${level} stored with ${golden.name}`, () => {
			const name = `sump-level-${level}`;
			const told = golden.json<SumpTold>(`${name}.json`);

			it("has the base level on each board, with every key and event", async () => {
				const { board, boards } = await boot(golden, name);
				assert.deepEqual(boards.all.map(levelOf), [BASE_LEVEL, BASE_LEVEL, BASE_LEVEL]);
				const steady = (keys: SumpTold["keys"]) => keys.filter(([key]) => !CHANGING.test(key));
				const wanted = steady([...told.keys, ...(level === 3 ? KEYS_OF_THE_RAISE : [])]).sort();
				// Board 1 now copies its fault into the store.
				const [copy] = keysOf(board).filter(([key]) => key === "balsa/faults/1");
				assert.ok(`${Buffer.from(copy[1], "hex")}`.includes(FAULT));
				for (const each of boards.all) assert.deepEqual(steady(keysOf(each)), [...wanted, copy].sort());
				assert.deepEqual(eventsOf(board).slice(0, told.events.length), told.events);
				await boards.advance(60_000);
				const { revision } = board.member!.store;
				await boards.advance(10_000);
				assert.equal(board.member!.store.revision, revision, "a board that misreads a key keeps writing it");
			});

			it("keeps the job from the board with a fault, until its program clears that", async () => {
				const { boards, jobs, site } = await boot(golden, name);
				const holders = () => boards.all.filter((each) => each.isOn && each.jobs.has("pump")).map(({ id }) => id);
				assert.deepEqual([jobs.get(1)?.fault, holders().length, holders().includes(1)], [FAULT, 1, false]);
				await site.run(1, () => jobs.get(1)?.setFault(undefined));
				for (const id of [2, 3]) await site.run(id, () => jobs.get(id)?.close());
				await boards.until(() => `${holders()}` === "1", 120_000);
			});

			it("calls a standing alarm over only once its cause has gone", async () => {
				const { boards, news, posts, site } = await boot(golden, name);
				const over = () => posts.filter(({ message }) => message.includes("Over")).map((post) => post.name);
				await boards.advance(90_000);
				assert.deepEqual([news().sort(), over()], [level === 3 ? NEWS_OF_THE_RAISE : [], []]);
				await site.run(2, ({ cluster }) => cluster.delete("alarm/pit"));
				await boards.until(() => over().length > 0, 120_000);
				assert.deepEqual(over(), ["pit"]);
			});
		});

for (const golden of Golden.having("full-settings.json"))
	describe(`what a site with a full store stored with ${golden.name}`, () => {
		it("counts its restarts on, and keeps their problem", async () => {
			const { boards, site } = await boot(golden, "full");
			assert.deepEqual(
				boards.all.map(({ chip }) => chip.nvs.get("restarts")),
				["2", "2", "5"],
			);
			let list: readonly Problem[] = [];
			await site.run(2, ({ cluster, problems }) => problems(cluster, (now) => (list = now)));
			assert.deepEqual(
				list.flatMap(({ board, code }) => (code === "RESTARTS" ? board : [])),
				[3],
			);
		});

		it("posts the alarm that only a setting has, and counts it and the unanswered post against the old limit", async () => {
			const { before, board, boards, posts } = await boot(golden, "full");
			await boards.advance(90_000);
			assert.deepEqual(
				posts.flatMap(({ message, name }) => (name === "flood" ? /3 cm/.test(message) : [])),
				[true],
			);
			const [, dayMs, , today, counts] = before.pace!;
			const [, newDayMs, , newToday, newCounts] = memoOf(board).pace!;
			assert.deepEqual([newDayMs, newToday], [dayMs, today + 2]);
			// The last count is that of the alarm, which has occurred again with the boot.
			assert.ok(newCounts.startsWith(counts.replace(/1$/, "2")), newCounts);
		});
	});
