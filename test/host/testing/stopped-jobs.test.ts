/** What the owner is told when boards cannot do a job. */
import assert from "node:assert/strict";
import type { Job } from "../../../application/job/campaign.ts";
import type { Board } from "../../../host/testing/board.ts";
import { Boards } from "../../../host/testing/boards.ts";
import { MINUTE_MS, start } from "./alert-site.ts";

const PUMP = 4;
const STOP = "Farm: pump has no board that can run it";

async function startPump() {
	const jobs = new Map<number, Job>();
	const site = await start(
		{},
		{
			alerts: { site: "Farm", remindMinutes: 2 },
			entities: {},
			more: ({ cluster }, { id }) => {
				jobs.set(id, cluster.lead("pump"));
				jobs.get(id)?.output(PUMP).write(1);
			},
		},
	);
	const { boards } = site;
	await boards.advance(10_000);
	await boards.until(() => boards.high(PUMP).length === 1);
	const onJob = (board: Board, act: (job: Job) => void) => site.site.on(board, () => act(jobs.get(board.id) as Job));
	const setFault = (board: Board, text?: string) => onJob(board, (job) => job.setFault(text));
	/** @returns the messages that come within this time */
	async function during(milliseconds: number): Promise<string[]> {
		const { length } = site.messages();
		await boards.advance(milliseconds);
		return site.messages().slice(length);
	}
	return { ...site, during, onJob, setFault };
}

describe("a job that no board can run", () => {
	type Site = Awaited<ReturnType<typeof startPump>>;
	const ENDS: [string, (site: Site, last: Board) => unknown, string][] = [
		["gets a fault", (site, last) => site.setFault(last, "too hot"), "jammed (board 1, 2); too hot (board 3)"],
		["dies", (_, last) => last.cutPower(), "jammed"],
		["closes it", (site, last) => site.onJob(last, (job) => job.close()), "jammed"],
	];
	for (const [how, end, reasons] of ENDS)
		it(`is told when the last fit board ${how}, after a warning for each other board`, async () => {
			const site = await startPump();
			const [one, two, three] = site.boards.all;
			for (const board of [one, two]) await site.setFault(board, "jammed");
			const warnings = [1, 2].map((id) => `Farm: pump cannot run on a board: jammed (board ${id})`);
			assert.deepEqual((await site.during(20_000)).sort(), warnings);
			await end(site, three);
			assert.deepEqual(await site.during(19_000), [`${STOP}: ${reasons}`]);
			assert.equal(
				JSON.stringify(site.taken.at(-1), ["state", "board", "code", "name"]),
				'{"state":"begun","board":0,"code":"JOB_FAULT","name":"pump"}',
			);
			assert.doesNotMatch(`${await site.during(MINUTE_MS)}`, /Over/);
		});

	it('is one message for a cause that reaches the boards one by one, and one "Seen" silences it', async () => {
		const { ask, boards, during, messages, page, setFault } = await startPump();
		for (const board of boards.all) {
			await setFault(board, "dry");
			await boards.advance(3000);
		}
		await boards.advance(15_000);
		await ask(boards.all[1], "POST /seen", { seen: (await page(boards.all[1])).uptimeMs });
		await during(3 * MINUTE_MS);
		assert.equal((await page(boards.all[2])).reminds, undefined);
		assert.deepEqual(messages(), [`${STOP}: dry`]);
	});

	it("is followed only by the warning of a board that stays unfit, although the others return one by one", async () => {
		const { boards, during, setFault } = await startPump();
		for (const board of boards.all) await setFault(board, "dry");
		await during(20_000);
		await setFault(boards.all[2]);
		const first = await during(50_000);
		await setFault(boards.all[0]);
		assert.deepEqual(first, ["Farm: Over: pump has no board that can run it"]);
		assert.deepEqual(await during(MINUTE_MS), ["Farm: pump cannot run on a board: dry (board 2)"]);
	});

	it("stays one message through elections, in which a board cannot tell whether it has a standby", async () => {
		const { boards, during, messages, setFault, site } = await startPump();
		for (const board of boards.all) await setFault(board, "dry");
		await during(15_000);
		for (let election = 0; election < 8; election++) {
			boards.split(site.leader);
			await during(3000 + 100 * election);
			boards.heal();
			await during(8000);
		}
		assert.deepEqual(messages(), [`${STOP}: dry`]);
	});

	it("does not end when its only unfit board dies, or all restart, but when all have closed it", async () => {
		const { boards, during, onJob, setFault } = await startPump();
		const [one, two, three] = boards.all;
		const close = (board: Board) => onJob(board, (job) => job.close());
		for (const board of boards.all) await setFault(board, "jammed");
		await during(20_000);
		for (const board of boards.all) board.powerOn();
		assert.doesNotMatch(`${await during(90_000)}`, /Over/);
		for (const board of [one, two]) await close(board);
		three.cutPower();
		assert.doesNotMatch(`${await during(90_000)}`, /Over: pump/);
		three.powerOn();
		await during(10_000);
		await close(three);
		assert.match(`${await during(MINUTE_MS)}`, /Over: pump has no board that can run it/);
	});
});

describe("the well's example", () => {
	const program = new URL("../../../examples/well/main.js", import.meta.url);
	async function dryFor(count: number, spellsMs: readonly number[]) {
		const boards = await Boards.start({ program, boards: count, wire: (board) => board.setPin(1, 0) });
		const messages: string[] = [];
		for (const { chip } of boards.all)
			chip.server.answer = ({ message, state }) => {
				if (state !== "alive") messages.push(message);
				return 200;
			};
		await boards.advance(20_000);
		for (const spellMs of spellsMs) {
			for (const board of boards.all) board.setPin(1, 1);
			await boards.advance(spellMs);
			for (const board of boards.all) board.setPin(1, 0);
			await boards.advance(2.5 * MINUTE_MS);
		}
		assert.equal(boards.high(PUMP).length, 1);
		return messages;
	}

	for (const count of [3, 7])
		it(`sends six messages for a dry spell of 17 minutes on ${count} boards`, async () => {
			const alarm = "No water: the well is dry, or a float's wire is broken";
			const stop = "pump has no board that can run it";
			const begun = [alarm, `${stop}: its float shows no water`];
			const messages = await dryFor(count, [17 * MINUTE_MS]);
			const wanted = [...begun, ...begun.map((one) => `Still: ${one}`), "Over: No water", `Over: ${stop}`];
			assert.deepEqual(messages.sort(), wanted.map((one) => `Well: ${one}`).sort());
		});

	it("has told that the pump runs again after three short spells", async () => {
		const messages = await dryFor(3, [MINUTE_MS, MINUTE_MS, MINUTE_MS]);
		const ofPump = messages.filter((one) => one.includes("pump")).map((one) => one.includes("Over"));
		assert.deepEqual(ofPump, [false, true, false, true, false, true]);
	});
});
