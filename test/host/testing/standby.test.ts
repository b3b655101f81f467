/** The page and the alerts while the program keeps failing. */
import assert from "node:assert/strict";
import { MINUTE_MS, start } from "./alert-site.ts";

const NUMBER = { type: "number", min: 0, max: 9, default: 1 };
const MANY = Object.fromEntries(
	Array.from({ length: 99 }, (_, at) => [`room/${at}`, { ...NUMBER, name: `Küche ${at}` }]),
);

describe("the page and the alerts", () => {
	for (const failure of ["throws", "hangs", "throws, and brings the radio"])
		it(`outlive a program that ${failure}, and a change tries it again`, async () => {
			const hung = new Set<number>();
			const { ask, boards, messages, page } = await start(
				{ model: ({ all }) => all.map(({ chip, id }) => hung.delete(id) && chip.crash()) },
				{
					alerts: { site: "Well" },
					entities: { ...MANY, speed: NUMBER },
					more({ cluster, Timer }, { chip, id }) {
						if (failure.endsWith("radio")) chip.nvs.set("program", "needed");
						cluster.lead("pump").output(4).write(1);
						Timer.repeat(() => {
							if (!cluster.isReady || cluster.get("speed") !== "0") return;
							if (failure === "hangs") hung.add(id);
							else throw new Error("planted");
						}, 1000);
					},
				},
			);
			const [, board] = boards.all;
			const set = async (value: number) =>
				ask(board, "POST /control", { key: "speed", value, seen: (await page(board)).uptimeMs });
			const noted = () => [...board.chip.nvs].filter(([key, text]) => text && /^(page|alerts)\d/.test(key));
			await boards.advance(5000);
			assert.deepEqual(noted(), []);
			await set(0);
			// That includes a try of the boards' own.
			await boards.advance(8 * MINUTE_MS);
			const { entities, problems } = await page(board);
			assert.deepEqual([entities.length, boards.high(4)], [100, []]);
			assert.deepEqual(
				problems.map(({ code }) => code),
				new Array(3).fill("PROGRAM_LEFT_OUT"),
			);
			assert.match(problems[0].text, failure === "hangs" ? /restart/ : /planted/);
			assert.equal(messages().filter((one) => one.startsWith("Well: the program does not run")).length, 3);
			assert.doesNotMatch(messages().join(), /Over: the program/);
			assert.equal((await set(3)).status, 200);
			await boards.until(() => boards.high(4).length === 1, 30_000);
			await boards.advance(6 * MINUTE_MS);
			assert.deepEqual(noted(), []);
		});

	it("try a program again, once, whose last crash came between the arrival of a change and its commit", async () => {
		let [victim, tries] = [0, 0];
		const { boards, put, site } = await start(
			{},
			{
				entities: { speed: NUMBER },
				more({ cluster, Timer }, board) {
					if (board.id !== victim) return;
					const isLast = ++tries === 5;
					Timer.repeat(() => {
						const raft = board.member?.raft;
						const isArriving = cluster.get("armed") && raft && raft.log.lastIndex > raft.appliedIndex;
						if (isLast ? isArriving : cluster.isReady) throw new Error("planted");
					}, 2);
				},
			},
		);
		victim = 1 + (site.leader.id % 3);
		boards.all[victim - 1].powerOn();
		await boards.until(() => tries === 5);
		await boards.advance(15_000);
		await put("armed", "yes");
		await boards.advance(1000);
		await put("speed", "3");
		await boards.until(() => tries === 6, 30_000);
		await boards.advance(3 * MINUTE_MS);
		assert.equal(tries, 6);
	});

	it("give four phones a hundred entities each within two seconds", async () => {
		const { boards, tokens } = await start({}, { entities: { ...MANY, speed: NUMBER } });
		await boards.advance(5000);
		const phones = [1, 2, 3, 4].map(() =>
			boards.all[0].chip.radio.page.connect()?.send(`GET /state?token=${tokens[0]} HTTP/1.1\r\n`),
		);
		await boards.until(() => phones.every((phone) => phone?.phase === "whole"), 2000);
		for (const phone of phones) assert.match(`${phone?.reply}`, /"key":"speed"/);
	});
});
