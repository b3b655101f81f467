/** The jobs of a board that drains. */
import assert from "node:assert/strict";
import type { Job, LeadOptions } from "../../../application/job/campaign.ts";
import { share } from "../../../application/recipes/all.ts";
import { nextDrainOrder } from "../../../core/raft/hand-over.ts";
import { withPins } from "../pins.ts";
import { Plant, type Station } from "../plant.ts";

/** Five members, of which the first `count` followers ask for the job "pump", in their order. */
async function pumps(count: number, optionsOf: (at: number) => Partial<LeadOptions> = () => ({})) {
	const plant = new Plant(5);
	const boards = (await plant.elect()).slice(1, 1 + count);
	const pins = boards.map((board) => withPins(plant, board));
	const jobs: Job[] = [];
	/** The index of each board whose pump has started. */
	const starts: number[] = [];
	const state = { on: [] as number[], offMs: 0, allowsMany: false };
	plant.onStep = () => {
		const on = pins.flatMap((isOn, at) => (isOn(4) ? [at] : []));
		assert.ok(on.length <= 1 || state.allowsMany, "two pumps");
		starts.push(...on.filter((at) => !state.on.includes(at)));
		if (on.length === 0 && starts.length > 0) state.offMs += 10;
		state.on = on;
	};
	for (const [at, board] of boards.entries()) {
		jobs.push(board.cluster.lead("pump", optionsOf(at)));
		jobs[at].output(4).write(1);
		await plant.advance(500);
	}
	const runs = (at: number, withinMs: number) => plant.until(() => state.on.join() === `${at}`, withinMs);
	return { boards, jobs, plant, runs, starts, state };
}

const setDrain = ({ member: { raft } }: Station, isDraining = true) =>
	raft.followDrainOrder(nextDrainOrder(raft.drainOrder, isDraining));

describe("a board that drains", () => {
	it("hands its job to the standby, and does not take it back when the drain ends", async () => {
		const { boards, jobs, plant, runs, starts, state } = await pumps(2);
		setDrain(boards[0]);
		await runs(1, 2000);
		setDrain(boards[0], false);
		await plant.advance(10_000);
		assert.deepEqual(starts, [0, 1]);
		assert.ok(state.offMs < 200, `${state.offMs} ms`);
		jobs[1].close();
		await runs(0, 200);
	});

	it("keeps its pin on until onStop has settled", async () => {
		let settle = () => {};
		const onStop = () => new Promise<void>((resolve) => (settle = resolve));
		const { boards, plant, runs, state } = await pumps(2, () => ({ onStop }));
		setDrain(boards[0]);
		await plant.advance(4000);
		assert.deepEqual(state.on, [0]);
		settle();
		await runs(1, 200);
	});

	it("is passed over as a standby, but takes the job as the last one, and gives it back", async () => {
		const { boards, jobs, runs, starts } = await pumps(3);
		setDrain(boards[1]);
		boards[0].isRunning = false;
		await runs(2, 7000);
		jobs[2].setFault("dry");
		await runs(1, 1000);
		jobs[2].setFault(undefined);
		await runs(2, 4000);
		assert.deepEqual(starts, [0, 2, 1, 2]);
	});

	for (const [what, seconds] of [
		["dead", 5],
		["dead", 60],
		["unfit", 5],
		["drained too", 5],
	] as const)
		it(`never stops a job with ${seconds} seconds for standbys that are ${what}`, async () => {
			const { boards, jobs, plant, starts, state } = await pumps(3, () => ({ seconds }));
			setDrain(boards[0]);
			for (const at of [1, 2])
				if (what === "dead") boards[at].isRunning = false;
				else if (what === "unfit") jobs[at].setFault("dry");
				else setDrain(boards[at]);
			await plant.advance(70_000);
			assert.deepEqual([starts, state.offMs], [[0], 0]);
		});

	it("does not take a new leader's fresh count of a dead standby's lease for a renewal", async () => {
		const { boards, plant, starts, state } = await pumps(2, () => ({ seconds: 20 }));
		boards[1].isRunning = false;
		setDrain(boards[0]);
		await plant.advance(3000);
		(await plant.elect())[0].isRunning = false;
		await plant.advance(30_000);
		assert.deepEqual([starts, state.offMs], [[0], 0]);
	});

	it("finds one holder among boards that all drain, when the holder dies", async () => {
		const { boards, plant, starts, state } = await pumps(4);
		for (const board of boards) setDrain(board);
		await plant.advance(2000);
		boards[0].isRunning = false;
		await plant.advance(60_000);
		assert.deepEqual([starts.length, state.on.length], [2, 1]);
	});

	it("does not jump in while the holder is out of the queue for a moment", async () => {
		const { boards, jobs, plant, runs, starts } = await pumps(2);
		setDrain(boards[0]);
		await runs(1, 2000);
		jobs[1].close();
		await plant.advance(200);
		boards[1].cluster.lead("pump").output(4).write(1);
		await plant.advance(5000);
		assert.deepEqual(starts, [0, 1, 1]);
	});

	it("tries a standby that fails at each start ever more rarely", async () => {
		let tries = 0;
		const onStart = () => assert.fail(`try ${++tries}`);
		const { boards, plant, state } = await pumps(2, (at) => (at === 1 ? { onStart, onStop() {} } : {}));
		setDrain(boards[0]);
		await plant.advance(300_000);
		assert.deepEqual([tries, state.on], [4, [0]]);
	});

	it("runs a job that needs no majority through an outage, and stops after it", async () => {
		const { boards, plant, runs, state } = await pumps(2, () => ({ allowManyHoldersAfterMs: 6000 }));
		setDrain(boards[0]);
		await runs(1, 2000);
		state.allowsMany = true;
		plant.passes = () => false;
		await plant.advance(7000);
		assert.deepEqual(state.on, [0, 1]);
		plant.heal();
		await runs(1, 20_000);
	});

	it("keeps its share, although another board waits", async () => {
		const { boards, plant } = await pumps(2);
		const first = share(boards[0].cluster, "fuse", { total: 1 });
		await plant.advance(500);
		share(boards[1].cluster, "fuse", { total: 1 });
		const { token } = first;
		setDrain(boards[0]);
		await plant.advance(10_000);
		assert.deepEqual([token > 0, first.token], [true, token]);
	});
});
