/** A door that has chattered, and then stays open or shut. */
import assert from "node:assert/strict";
import { MINUTE_MS, start } from "./alert-site.ts";

/** The freezer's door opens 22 times, beside two doors that never stop. */
async function chatter(ofSite: boolean, openMs: number, shutMs: number, count = 1) {
	const site = await start({ boards: count }, { alerts: { remindMinutes: 15 }, ofSite, entities: {} });
	const { alarm, boards, taken } = site;
	async function cycle(count: number, whileOpen?: string, whileShut?: string): Promise<void> {
		for (let round = 0; round < count; round++)
			for (const [others, freezer, lastsMs] of [
				["open", whileOpen, openMs],
				[undefined, whileShut, shutMs],
			] as const) {
				alarm(1, "freezer", freezer);
				for (const name of ["shop", "cellar"]) alarm(1, name, others);
				await boards.advance(lastsMs);
			}
	}
	/** @returns the minutes after which the freezer was posted as open */
	async function stay(text: string | undefined, minutes: number): Promise<number[]> {
		const { nowMs } = boards;
		await cycle(Math.ceil((minutes * MINUTE_MS) / (openMs + shutMs)), text, text);
		const posts = taken.filter(({ atMs, name, state }) => atMs > nowMs && name === "freezer" && state === "begun");
		return posts.map(({ atMs }) => (atMs - nowMs) / MINUTE_MS);
	}
	await cycle(22, "open");
	return { ...site, cycle, stay };
}

describe("a door that has chattered", () => {
	for (const [ofSite, openMs, shutMs] of [
		[false, 20_000, 100_000],
		[false, 40_000, 20_000],
		[true, 20_000, 100_000],
		[true, 30_000, 30_000],
	] as const) {
		const kind = `${ofSite ? "an alarm of the site" : "a plain alarm"} with gaps of ${shutMs / 1000} s`;

		it(`is told once it has stood open for ten minutes, and not once it is shut for good, as ${kind}`, async () => {
			const { cycle, stay } = await chatter(ofSite, openMs, shutMs);
			for (let round = 0; round < 2; round++) {
				const minutes = await stay("open", 12);
				assert.ok(minutes.length > 0 && minutes.length <= 2 && minutes[0] < 10.5, `${minutes}`);
				await cycle(13, "open");
			}
			assert.deepEqual(await stay(undefined, 30), []);
		});
	}

	for (const isSeen of [false, true])
		it(`is told by one of three boards when it stands, ${isSeen ? "after" : "without"} a tap on "Seen"`, async () => {
			const { ask, boards, cycle, page, stay } = await chatter(true, 30_000, 30_000, 3);
			if (isSeen) await ask(boards.all[1], "POST /seen", { seen: (await page(boards.all[1])).uptimeMs });
			await cycle(1, "open");
			assert.deepEqual((await stay("open", 13)).map(Math.round), [10]);
		});
});
