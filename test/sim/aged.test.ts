/** Runs that begin with a past. */
import assert from "node:assert/strict";
import { PRESENT } from "../../core/lsm/runs.ts";
import { treeEngineOf } from "../../core/store/lsm/engine.ts";
import type { Store } from "../../core/store/store.ts";
import { commandOf } from "../../sim/options/command.ts";
import { drawOptions, type Overrides } from "../../sim/options/options.ts";
import { Run, simulate } from "../../sim/run/run.ts";
import { linkText, parseLink } from "../../sim/stream/link.ts";

/** @returns the members of a run as they start from the flash that the past has left */
function booted(seed: number, overrides: Overrides) {
	const run = new Run(drawOptions(seed, { ...overrides, aged: true, only: [] }), null, null);
	const { world } = run;
	const nodes = world.nodes.filter(({ isWitness, joins }) => !isWitness && !joins);
	for (const node of nodes) world.boot(node);
	assert.ok(world.runUntil(() => nodes.every(({ replica }) => replica?.member), world.nowMs + 5000));
	return { run, members: nodes.flatMap(({ replica }) => replica?.member ?? []) };
}

function tombstonesOf(store: Store): number {
	const tree = treeEngineOf(store)?.tree;
	if (tree === undefined) return 0;
	let count = 0;
	for (let isMore = tree.seek(PRESENT, new Uint8Array(0), 0, 0); isMore; isMore = tree.merge.next())
		if (tree.merge.top.isTombstone) count++;
	return count;
}

describe("aged runs", () => {
	it("begin with wrapped rings and a store that has refused a put", () => {
		for (let seed = 1; seed <= 6; seed++) {
			const { members, run } = booted(seed, {});
			for (const { journal } of members) assert.ok(journal.log.ring.headSequence > journal.log.ring.sectors);
			assert.equal(run.workload.history.operations.at(-1)?.reason, "NO_SPACE");
		}
	});

	it("have tombstones in their trees", () => {
		const members = [1, 2, 3].flatMap((seed) => booted(seed, { engines: true }).members);
		assert.ok(members.some(({ store }) => tombstonesOf(store) > 0));
	});

	it("keep every property under faults, some with a worn sector, and repeat themselves", () => {
		const reports = [1, 2, 3, 4, 5, 6, 7, 8].map((seed) => simulate(drawOptions(seed, { aged: true })));
		assert.ok(reports.every(({ committed, services }) => committed > 0 && services.agedRuns === 1));
		assert.ok(reports.some(({ services }) => services.agedWornRuns === 1));
		assert.equal(simulate(drawOptions(1, { aged: true })).traceHash, reports[0].traceHash);
	});

	it("fail if an old key has another value than the past has written", () => {
		const options = drawOptions(1, { aged: true, only: [] });
		const run = new Run({ ...options, keys: 3, limits: { ...options.limits, keys: 16, liveBytes: 4096 } }, null, null);
		const last = run.workload.history.operations
			.filter(({ key, reason }) => key.length === 4 && reason === "DONE")
			.at(-1);
		// The run itself overwrites the first key.
		assert.ok(last !== undefined && last.key !== "6b00");
		// The history now names a value that no member has.
		Object.assign(last, { value: "7f7f7f7f" });
		run.workload.stop();
		assert.throws(() => run.live(), /linearizability|local read/);
	});

	it("are one seed of eight, and differ from a young run of the seed in nothing else", () => {
		const drawn = Array.from({ length: 2000 }, (_, seed) => drawOptions(seed));
		const aged = drawn.filter(({ aging }) => aging !== null);
		assert.ok(aged.length > 200 && aged.length < 300, `${aged.length} of 2,000`);
		const young = drawOptions(aged[0].seed, { aged: false });
		assert.deepEqual({ ...aged[0], aging: null, start: young.start }, young);
	});

	it("are repeated by their command and by their link", () => {
		const source = { seed: 7, overrides: { aged: true } };
		assert.equal(commandOf(7, source.overrides), "npm run sim -- --seed 7 --aged");
		assert.deepEqual(parseLink(linkText({ source })).source, source);
	});
});
