/** Which members a board's list says there is no word of. BALSA_LOSS_MINUTES=120 makes the lossy time longer. */
import assert from "node:assert/strict";
import { ProblemList } from "../../../application/problems/list.ts";
import type { Board } from "../../../host/testing/board.ts";
import { MINUTE_MS, start } from "./alert-site.ts";
import { CONTACT } from "./problem-site.ts";

async function startFive() {
	const site = await start({ boards: 5 });
	await site.site.shows("");
	await site.boards.advance(12_000);
	const lists = <Result>(board: Board, read: (list: ProblemList) => Result) =>
		board.inside((runtime) => {
			const list = ProblemList.follow(runtime);
			list.unfollow();
			return read(list);
		});
	/** Asks as the page does. @returns undefined if the board cannot tell within three seconds */
	const unheardAt = async (board: Board) =>
		(await site.boards.pass(() => lists(board, (list) => list.refresh()), 3000))
			? lists(board, (list) => list.unheard.sort())
			: undefined;
	return { ...site, unheardAt };
}

describe("the members that are unheard", () => {
	for (const role of ["leader", "follower"])
		it(`include a ${role} that has been dead for four seconds, whose last report is still recent`, async () => {
			const { boards, site, unheardAt } = await startFive();
			const [one, other] = boards.all.filter((board) => board !== site.leader);
			const dead = role === "leader" ? site.leader : one;
			dead.cutPower();
			await boards.advance(4000);
			assert.deepEqual(await unheardAt(other), [dead.id]);
		});

	it("include the dead ones from the moment a majority is back", async () => {
		const { boards, unheardAt } = await startFive();
		for (const board of boards.all.slice(0, 3)) board.cutPower();
		await boards.advance(30_000);
		assert.equal(await unheardAt(boards.all[4]), undefined);
		boards.all[2].powerOn();
		const answers = new Set<string>();
		for (const endMs = boards.nowMs + 20_000; boards.nowMs < endMs; await boards.advance(200))
			answers.add(`${(await unheardAt(boards.all[4])) ?? "1,2"}`);
		assert.ok(answers.has("1,2") && [...answers].every((ids) => ids.startsWith("1,2")), [...answers].join(" "));
		assert.deepEqual(await unheardAt(boards.all[4]), [1, 2]);
	});

	it("are none for 99 % of the time at 30 % loss, while the contacts stay closed and nothing is posted", async () => {
		const { boards, messages, unheardAt } = await startFive();
		const minutes = Number(process.env["BALSA_LOSS_MINUTES"] ?? 5);
		boards.network.lossPerMille = 300;
		let [looks, doubts, unanswered] = [0, 0, 0];
		for (const endMs = boards.nowMs + minutes * MINUTE_MS; boards.nowMs < endMs; looks++) {
			assert.equal(await boards.pass(() => boards.high(CONTACT).length < 5, 1000), false);
			const unheard = await unheardAt(boards.all[looks % 5]);
			if (unheard === undefined) unanswered++;
			else if (unheard.length > 0) doubts++;
		}
		if (minutes > 5) console.log(`Of ${looks} looks, ${doubts} had an unheard board, and ${unanswered} no answer`);
		assert.ok(doubts < looks / 100, `${doubts} of ${looks}`);
		assert.ok(unanswered < looks / 20, `${unanswered} of ${looks}`);
		assert.deepEqual(messages(), []);
	});
});
