/** Today's boards go on from what make.ts has stored with a release. */
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { PROGRAM_LEFT_OUT } from "../../core/wire/records.ts";
import { askPage } from "../../host/testing/page.ts";
import { fieldsOf } from "../release/surface/outputs.ts";
import { Golden, Scratch } from "./golden.ts";
import { type NightTold, networksOf, SAFE_FUSE, startNight, stateAlone } from "./night.ts";
import { startOwner, URL_OF } from "./owner.ts";
import { loadBoards } from "./program.ts";
import { LoneMember } from "./samples.ts";
import { spareFrames, startSpare, WITH_SPARE_PATH, withoutNonceAndTag } from "./spare-frames.ts";
import { eventsOf } from "./well.ts";

/** @param isCrash true if the boards keep their count of crashes, which a power cut clears */
async function boot(golden: Golden, name: string, isCrash = false) {
	// With the seed of make.ts, a boot would draw the nonce of a session that the store still has.
	const { boards, posts, site } = await startNight(2);
	loadBoards(golden, name, site);
	for (const board of boards.all) isCrash ? board.chip.crash() : board.powerOn();
	await boards.advance(15_000);
	const news = () => posts.filter(({ code, reminder }) => code && !reminder);
	return { board: site.board(2), boards, news, site };
}

for (const golden of Golden.having("night.json"))
	describe(`what the program "night" stored with ${golden.name}`, () => {
		const scratch = new Scratch();
		const told = golden.json<NightTold>("night.json");
		const [token] = told.tokens;

		it("posts a new alarm to the URL that the boards had sealed again, and no old one", async () => {
			const { boards, news, site } = await boot(golden, "night");
			await site.run(2, ({ cluster }) => cluster.put("alarm/gate", "open"));
			await boards.advance(60_000);
			const begun = news().filter(({ state }) => state === "begun");
			assert.deepEqual(
				begun.map(({ name, url }) => [name, url]),
				[["gate", URL_OF.problems]],
			);
		});

		it("repeats the post that had no answer", async () => {
			const { boards, news } = await boot(golden, "unanswered");
			await boards.advance(60_000);
			assert.ok(news().some(({ name }) => name === "cellar"));
		});

		it("keeps the events of all boards, and the end without a text", async () => {
			const events = eventsOf((await boot(golden, "night")).board);
			const wanted = told.events.filter(({ board, code }) => board === 0 || code === "STALE_LOAD");
			const kept = wanted.filter((old) => events.some((one) => isDeepStrictEqual(one, { ...one, ...old })));
			assert.deepEqual([kept, kept.length], [wanted, 6]);
		});

		it("has the page's fields, also without a majority", async () => {
			const { board, boards } = await boot(golden, "night");
			const state = JSON.parse((await askPage(boards, board, "GET /state", { token })).text);
			const today = fieldsOf({ state, stateAlone: await stateAlone(boards, token) }, "");
			for (const field of fieldsOf({ state: told.state, stateAlone: told.stateAlone }, ""))
				assert.ok(today.includes(field), field);
		});

		it("knows which of two passwords is in use", async () => {
			assert.equal(networksOf((await boot(golden, "night")).board), told.networks);
		});

		it("backs off after two tries of its program, unless a person has made the change", async () => {
			const staysLeftOut = async (name: string) => {
				const { board, boards } = await boot(golden, name, true);
				if (name === "left-out") await boards.wait(board.cluster.put("speed", "3"));
				await boards.advance(100_000);
				return board.inside(({ host }) => host.node?.status.ports.program?.failure?.kind) === PROGRAM_LEFT_OUT;
			};
			assert.deepEqual([await staysLeftOut("left-out"), await staysLeftOut("changed")], [true, false]);
		});

		it("gives a replaced board no safe amount", async () => {
			const { boards, site } = await startOwner({ ...WITH_SPARE_PATH, key: false });
			loadBoards(golden, "replaced", site);
			const amounts = new Map<number, number>();
			for (const id of [1, 3]) {
				const onAmount = (amount: number) => amounts.set(id, amount);
				site.mains.set(id, ({ cluster, fairShare }) => fairShare(cluster, "fuse", { ...SAFE_FUSE, onAmount }));
				site.board(id).powerOn();
			}
			await boards.advance(30_000);
			assert.deepEqual([...amounts], [[1, 6]]);
		});

		it("refuses the late copy of a write in its log", () => {
			scratch.write("1.flash", golden.bytes("late-copy.flash.gz"));
			return LoneMember.run(scratch.folder, async (lone) => {
				const { keys, revision } = await lone.content();
				assert.deepEqual([revision, `${Buffer.from(keys[0][1], "hex")}`], [1, "shut"]);
			});
		});

		it("writes the same probe, with its meeting channel", async () => {
			const { probe } = await spareFrames(await startSpare(WITH_SPARE_PATH));
			assert.equal(withoutNonceAndTag(probe), withoutNonceAndTag(told.probe));
		});
	});
