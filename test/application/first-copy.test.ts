import assert from "node:assert/strict";
import { Plant, type Station } from "./plant.ts";

/** Boots a station, and collects each value of "heat" that its program sees. */
function bootAndLook(plant: Plant, station: Station): Set<string | undefined> {
	const seen = new Set<string | undefined>();
	station.boot();
	const { cluster } = station;
	cluster.ready().then(() => seen.add(cluster.get("heat")));
	cluster.watch("heat", (_, value) => seen.add(value));
	plant.onStep = () => {
		if (cluster.isReady) seen.add(cluster.get("heat"));
		for (const [, value] of cluster.list("heat")) seen.add(value);
	};
	return seen;
}

describe("the first copy after a boot", () => {
	for (const [before, writes] of [
		["on", 1],
		["on", 60],
		[undefined, 1],
	] as const)
		it(`has the ${writes} writes that the board has missed since the value was ${before}`, async () => {
			const plant = new Plant(3);
			const [leader, board] = await plant.elect();
			if (before) await plant.wait(board.cluster.put("heat", before));
			board.isRunning = false;
			for (let left = writes; left > 0; left--)
				await plant.wait(leader.cluster.put("heat", left > 1 ? "on".repeat(40) : "off"));
			await plant.advance(5000);
			const seen = bootAndLook(plant, board);
			await plant.advance(5000);
			assert.deepEqual([...seen], ["off"]);
		});

	it("does not come from a leader that has been deposed without knowing it", async () => {
		const plant = new Plant(5);
		const [deposed, board] = await plant.elect();
		await plant.wait(board.cluster.put("heat", "on"));
		const stoppedMs = plant.nowMs;
		deposed.isRunning = board.isRunning = false;
		const isMinority = (id: number) => id === deposed.id || id === board.id;
		plant.passes = ({ from, to }) => isMinority(from) === isMinority(to);
		const [leader] = await plant.elect();
		await plant.wait(leader.cluster.put("heat", "off"));
		const lostMs = plant.nowMs - stoppedMs;
		deposed.clock.milliseconds = () => plant.nowMs - lostMs;
		deposed.isRunning = true;
		const seen = bootAndLook(plant, board);
		await plant.advance(15_000);
		plant.heal();
		await plant.advance(5000);
		assert.deepEqual([...seen], ["off"]);
	});

	it("is there when the first put resolves, even if the leader's first answer was lost", async () => {
		const plant = new Plant(3);
		const [, board] = await plant.elect();
		board.boot();
		plant.dropAnswers(board);
		await plant.advance(3000);
		plant.heal();
		const { cluster } = board;
		assert.equal(await plant.wait(cluster.put("heat", "on").then(() => cluster.get("heat"))), "on");
	});
});
