/** Ten floods within half an hour are told in time. test/application/pace.test.ts has whole days, without boards. */
import assert from "node:assert/strict";
import { MINUTE_MS, start } from "./alert-site.ts";

type Site = Awaited<ReturnType<typeof start>>;

/** Calls `trouble` once a minute, lets the pit flood ten times, and checks the posts. */
async function floodBeside(site: Site, trouble: (minute: number) => unknown, raisers = [2]): Promise<void> {
	const { alarm, boards, messages, taken } = site;
	const floodsMs: number[] = [];
	for (let minute = 0; minute < 45; minute++) {
		const floods = minute >= 15 && minute % 3 === 0;
		if (floods) floodsMs.push(boards.nowMs);
		const isWet = boards.nowMs < (floodsMs.at(-1) ?? -Infinity) + MINUTE_MS;
		for (const id of raisers) alarm(id, "pit", isWet ? `flood ${floodsMs.length}.` : undefined);
		const endMs = boards.nowMs + MINUTE_MS;
		await trouble(minute);
		await boards.advance(endMs - boards.nowMs);
	}
	const delaysMs = floodsMs.map(
		(atMs, at) => (taken.find(({ message }) => message.includes(`flood ${at + 1}.`))?.atMs ?? Infinity) - atMs,
	);
	assert.equal(delaysMs.filter((delayMs) => delayMs <= 6 * MINUTE_MS).length, 10, `${delaysMs}`);
	assert.ok(messages().length < 250, `${messages().length} posts`);
}

/** Opens each door on these boards for a moment. */
function slam({ alarm, boards }: Site, doors: number, ids: readonly number[], openMs = 5000) {
	const set = (text?: string) => {
		for (let door = 1; door <= doors; door++) for (const id of ids) alarm(id, `door ${door}`, text);
	};
	return async () => {
		set("open");
		await boards.advance(openMs);
		set();
	};
}

describe("each of ten floods is told within six minutes", () => {
	it("beside ten chattering alarms with reminders", async () => {
		const site = await start({ boards: 2 }, { alerts: { remindMinutes: 5 } });
		await floodBeside(site, slam(site, 10, [1]));
	});

	it("beside ten alarms that chatter on each of three boards", async () => {
		const site = await start();
		await floodBeside(site, slam(site, 10, [1, 2, 3]), [1, 2, 3]);
	});

	for (const isDead of [false, true])
		it(`beside ten chattering alarms, while the pit's alarm stands on a ${isDead ? "dead" : "living"} board`, async () => {
			const site = await start();
			const doors = slam(site, 10, [1]);
			await floodBeside(site, async (minute) => {
				// The dead board's alarm is new at the first flood.
				if (minute === (isDead ? 13 : 0)) site.alarm(3, "pit", "stuck");
				if (minute === 14 && isDead) site.boards.all[2].cutPower();
				await doors();
			});
		});

	it("beside ten alarms of the site that return every 70 s, which get few posts and writes", async () => {
		const site = await start({ boards: 1 }, { ofSite: true });
		// A board stores one alarm a second.
		const doors = slam(site, 10, [1], 12_000);
		let nextMs = 0;
		const chatter = async () => {
			const endMs = site.boards.nowMs + MINUTE_MS - 12_000;
			if (nextMs > endMs) return;
			await site.boards.advance(Math.max(0, nextMs - site.boards.nowMs));
			nextMs = site.boards.nowMs + 70_000;
			await doors();
		};
		await floodBeside(site, chatter, [1]);
		const begins = site.messages().filter((message) => message.startsWith("door"));
		// Each has its first begin and one after an end of its own, and they share 20 further ends.
		assert.ok(begins.length <= 10 * 2 + 20, `${begins.length} begins`);
	});

	it("beside chattering alarms of the site, which do not delay the pit's ends in the list", async () => {
		const site = await start({ boards: 1 }, { ofSite: true });
		const doors = slam(site, 3, [1]);
		const isListed = () =>
			site.site.lists
				.get(site.boards.all[0])
				?.at(-1)
				?.some(({ name }) => name === "pit");
		let dryMinutes = 0;
		await floodBeside(
			site,
			async (minute) => {
				await doors();
				await site.boards.advance(20_000);
				if (minute < 15 || (minute - 15) % 3 === 0) return;
				assert.equal(isListed(), false, `minute ${minute}`);
				dryMinutes++;
			},
			[1],
		);
		assert.equal(dryMinutes, 20);
	});

	it("by the last living board, beside three chattering alarms", async () => {
		const site = await start({ boards: 5 });
		for (const board of site.boards.all) if (board.id !== 2) board.cutPower();
		await floodBeside(site, slam(site, 3, [2]));
	});

	it("beside five boards that are off in turn, for a minute each", async () => {
		const site = await start({ boards: 5 }, { ofSite: true });
		const { all } = site.boards;
		const flap = (minute: number) => {
			for (const board of all) if (!board.isOn) board.powerOn();
			all[minute % 5].cutPower();
		};
		await floodBeside(site, flap, [1, 2, 3, 4, 5]);
	});
});
