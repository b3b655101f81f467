/** During an update by cable, a leader of the previous release may refuse to relay until the cluster has been raised. */
import assert from "node:assert/strict";
import type { TimeOfDay } from "../../../application/recipes/all.ts";
import { LEVEL_NOT_SPOKEN } from "../../../core/reasons.ts";
import {
	OPERATION_GOSSIP,
	OPERATION_PROBLEMS,
	OPERATION_TIME,
	REQUEST_OPERATION,
} from "../../../core/wire/client-messages.ts";
import type { Board } from "../../../host/testing/board.ts";
import { MINUTE_MS, start } from "./alert-site.ts";
import { CONTACT } from "./problem-site.ts";

const RELAYED = [OPERATION_PROBLEMS, OPERATION_GOSSIP, OPERATION_TIME];

/** @returns a function that ends the refusals, as the raise does */
function refuseRelays({ member }: Board): () => void {
	const { answers } = (member ?? assert.fail()).requests;
	const reply = answers.reply.bind(answers);
	answers.reply = (...given) =>
		RELAYED.includes(answers.request.fields[REQUEST_OPERATION]) ? answers.refuse(LEVEL_NOT_SPOKEN) : reply(...given);
	return () => (answers.reply = reply);
}

describe("boards whose leader refuses to relay", () => {
	it("do not report a lost majority or that all is well, and close their contacts after the raise", async () => {
		const { boards, messages, site, taken } = await start();
		await site.shows("");
		const raise = refuseRelays(site.leader);
		await boards.advance(5000);
		const { length } = taken;
		await boards.advance(6 * MINUTE_MS);
		assert.deepEqual([taken.slice(length), boards.high(CONTACT).length], [[], 0]);
		raise();
		await site.shows("", boards.all, 5000);
		await boards.advance(MINUTE_MS);
		assert.deepEqual([messages(), taken.length], [[], length + 3]);
	});

	for (const ofSite of [false, true])
		it(`post no end of an alarm of ${ofSite ? "the site" : "a board"} until it is over`, async () => {
			const { alarm, boards, messages, posted, site } = await start({}, { ofSite });
			const told = ofSite ? "pit: full" : "pit: full (board 3)";
			for (const { id } of boards.all) alarm(id, "pit", id === 3 ? "full" : undefined);
			await posted(told);
			const raise = refuseRelays(site.leader);
			await boards.advance(2 * MINUTE_MS);
			raise();
			await boards.advance(MINUTE_MS);
			assert.deepEqual(messages(), [told]);
			alarm(3, "pit");
			await boards.until(() => messages().at(-1)?.startsWith("Over: pit"), MINUTE_MS);
		});

	it("post no end of a problem of the site that only another board reports", async () => {
		const { boards, messages, site } = await start();
		const problem = () => ({ code: "NO_SPACE", name: "", text: "delete some keys" }) as const;
		boards.all[2].inside((runtime) => runtime.begin({ isOver: false, turn: () => Infinity, close() {}, problem }));
		await boards.until(() => messages().length > 0, MINUTE_MS);
		refuseRelays(site.leader);
		await boards.advance(2 * MINUTE_MS);
		assert.deepEqual(messages().slice(1), []);
	});

	it("post their own alarms, once", async () => {
		const { alarm, boards, messages, posted, site } = await start();
		const raise = refuseRelays(site.leader);
		alarm(3, "pit", "full");
		await posted("pit: full (board 3)", 15_000);
		// The other boards learn of the post only when the store has recorded it.
		await boards.advance(3000);
		raise();
		await site.shows("ALARM pit at 3", boards.all, 5000);
		await boards.advance(2 * MINUTE_MS);
		assert.equal(messages().length, 1);
	});

	it("get the time of day within seconds of the raise", async () => {
		const { boards, site } = await start();
		const follower = boards.all.find((board) => board !== site.leader) ?? assert.fail();
		const clockOf = (board: Board, server: string): Promise<TimeOfDay> =>
			site.on(board, ({ cluster, timeOfDay }) => timeOfDay(cluster, { server }));
		await clockOf(site.leader, "pool.ntp.org");
		await boards.advance(10_000);
		const raise = refuseRelays(site.leader);
		const clock = await clockOf(follower, "");
		const hasTime = () => follower.inside(() => clock.now() !== undefined);
		assert.equal(await boards.pass(hasTime, 10_000), false);
		raise();
		await boards.until(hasTime, 7000);
	});
});
