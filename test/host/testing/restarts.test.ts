/** What the owner is told of boards that lose their power. fitness.test.ts has losses in quick succession. */
import assert from "node:assert/strict";
import { RESETS } from "../../../core/text/resets.ts";
import type { Board } from "../../../host/testing/board.ts";
import { MINUTE_MS, start } from "./alert-site.ts";
import { CONTACT } from "./problem-site.ts";

const HOUR_MS = 60 * MINUTE_MS;

async function startSite(members = 3) {
	const started = await start({ boards: members });
	const { boards, taken } = started;
	await boards.advance(20_000);
	async function lose(which: readonly Board[], times: number, pauseMs: number, reason = "power-on"): Promise<void> {
		for (let loss = 0; loss < times; loss++) {
			for (const { chip } of which) chip.boot(RESETS.indexOf(reason));
			await boards.advance(pauseMs);
		}
	}
	const told = () => taken.flatMap(({ board, code, state }) => (code ? `${state} ${code} ${board}` : []));
	return { ...started, lose, told };
}

describe("a board that loses its power", function () {
	this.timeout(120_000);

	it("is told once if that happens hourly, also if its chip reports a power-on", async () => {
		const { boards, lose, told } = await startSite();
		await lose([boards.all[1]], 5, HOUR_MS + MINUTE_MS);
		await lose([boards.all[1]], 1, 5 * MINUTE_MS);
		assert.deepEqual([told(), boards.high(CONTACT).length], [["begun RESTARTS 2"], 0]);
	});

	it("is told at its first brown-out, because a standby may hide the next ones", async () => {
		const { boards, lose, told } = await startSite();
		await lose([boards.all[1]], 1, 2 * MINUTE_MS, "brown-out");
		assert.deepEqual([told(), boards.high(CONTACT).length], [["begun BROWN_OUT 2"], 3]);
		await lose([boards.all[1]], 1, 2 * MINUTE_MS);
		assert.deepEqual(told().slice(1), ["ended BROWN_OUT 2"]);
	});

	it("is not told after a few pulls of the plug, and a few more on the next visit", async () => {
		const { boards, lose, told } = await startSite();
		for (let visit = 0; visit < 2; visit++) {
			await lose([boards.all[1]], 4, MINUTE_MS);
			await boards.advance(HOUR_MS);
		}
		assert.deepEqual(told(), []);
	});

	it("remembers its own losses for longer than those of the whole site", async () => {
		const { boards, lose, site } = await startSite();
		await lose(boards.all, 1, MINUTE_MS);
		const follower = boards.all.find((board) => board !== site.leader) as Board;
		await lose([follower], 1, 6 * HOUR_MS + 5 * MINUTE_MS);
		assert.deepEqual(
			boards.all.filter(({ chip }) => chip.nvs.get("powerLosses")).map(({ id }) => id),
			[follower.id],
		);
	});

	it("is only a warning if the whole site's power keeps failing, which ends after six calm hours", async () => {
		const { boards, lose, told } = await startSite(1);
		await lose(boards.all, 5, HOUR_MS + MINUTE_MS);
		await lose(boards.all, 1, MINUTE_MS);
		assert.deepEqual([told(), boards.high(CONTACT).length], [["begun RESTARTS 1"], 1]);
		await boards.advance(6 * HOUR_MS);
		assert.deepEqual(told().slice(1), ["ended RESTARTS 1"]);
	});

	for (const members of [1, 3])
		it(`is posted once while board 1 of ${members} restarts every 3 s`, async () => {
			const { boards, lose, told } = await startSite(members);
			await lose([boards.all[0]], 40, 3000);
			assert.deepEqual(told(), ["begun RESTARTS 1"]);
		});
});
