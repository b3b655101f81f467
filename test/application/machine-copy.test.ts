/** What a program on a member can do with its copy of a state machine. */
import assert from "node:assert/strict";
import { defineMachine } from "../../core/define-machine.ts";
import { PROFILE_A } from "../../core/limits.ts";
import type { DescribedMachine } from "../../core/replica/described-machine.ts";
import { commandOf, Tally } from "../sim/tally.ts";
import { Plant } from "./plant.ts";

const LAST = 19_996;
/** Has its count at both ends of a state that takes many turns to load. */
const COUNT = defineMachine({
	kind: 1,
	stateBytes: LAST + 4,
	commandBytes: 1,
	answerBytes: 1,
	apply(state, _command, answer) {
		const count = state.getUint32(0) + 1;
		state.setUint32(0, count);
		state.setUint32(LAST, count);
		answer.setUint8(0, count);
	},
	query: (state, _question, answer) => answer.setUint8(0, state.getUint32(0)),
});
const ONE = Uint8Array.of(1);

async function started() {
	const plant = new Plant(3, { machine: () => COUNT, limits: { ...PROFILE_A, snapshotEvery: PROFILE_A.logEntries } });
	const stations = await plant.elect();
	await plant.wait(Promise.all(stations.map(({ cluster }) => cluster.ready())));
	return { plant, stations };
}

describe("a board's copy of a state machine", () => {
	it("has a command when `submit` has its answer, while `propose` keeps its revision", async () => {
		const { plant, stations } = await started();
		const { cluster } = stations[1];
		const seen = cluster.submit(ONE).then((answer) => [...answer, cluster.state?.getUint32(0)]);
		assert.deepEqual(await plant.wait(seen), [1, 1]);
		assert.equal(await plant.wait(cluster.propose(ONE)), 2);
		assert.deepEqual(await plant.wait(cluster.query()), Uint8Array.of(2));
	});

	it("shows each change to a watch, also of commands that arrive together", async () => {
		const { plant, stations } = await started();
		const heard = stations.map((): number[] => []);
		const watches = stations.map(({ cluster }, at) =>
			cluster.watchState((state) => heard[at].push(state.getUint32(0))),
		);
		await plant.advance(20);
		await plant.wait(Promise.all(Array.from({ length: 18 }, (_, at) => stations[at % 3].cluster.submit(ONE))));
		await plant.advance(1000);
		for (const watch of watches) watch.close();
		await plant.wait(stations[0].cluster.submit(ONE));
		for (const counts of heard) assert.deepEqual(counts, [...new Array(19).keys()]);
	});

	it("is missing after a boot until it has all that was committed before", async () => {
		const { plant, stations } = await started();
		const [leader, late] = stations;
		plant.isolate(late);
		await plant.wait(leader.cluster.submit(ONE));
		late.boot();
		const heard: number[] = [];
		late.cluster.watchState((state) => heard.push(state.getUint32(0)));
		await plant.advance(5000);
		assert.deepEqual([late.cluster.isReady, late.cluster.state], [false, undefined]);
		plant.heal();
		await plant.wait(late.cluster.ready());
		assert.deepEqual(heard, [1]);
	});

	it("stays whole and never goes back, while a snapshot is installed and while the state is rebuilt", async () => {
		const { plant, stations } = await started();
		const [leader, late] = stations;
		const state = late.cluster.state ?? assert.fail();
		let [count, midway] = [0, 0];
		plant.onStep = () => {
			assert.ok(state.getUint32(0) >= count && state.getUint32(0) === state.getUint32(LAST));
			count = state.getUint32(0);
			if (late.member.work.isMidway) midway++;
		};
		await plant.wait(late.cluster.submit(ONE));
		plant.isolate(late);
		while (leader.member.snapshots.taken < 2) await plant.wait(leader.cluster.submit(ONE));
		plant.heal();
		for (let more = 0; more < 3; more++) await plant.wait(leader.cluster.submit(ONE));
		await plant.until(() => count === leader.member.machine.revision);
		assert.ok(late.member.snapshots.installed > 0 && midway > 0 && late.member.snapshots.rebuild());
		await plant.advance(2000);
	});

	for (const [fault, offset] of [
		["count", 0],
		["revision", 4],
	] as const)
		it(`follows the repair of a state with a wrong ${fault}, without a further command`, async () => {
			const { plant, stations } = await started();
			const [leader, odd] = stations;
			const heard: number[] = [];
			odd.cluster.watchState((state) => heard.push(state.getUint32(offset)));
			await plant.advance(20);
			const machine = odd.member.machine as DescribedMachine;
			machine.state.setUint32(offset, 40);
			if (fault === "revision") machine.revision++;
			await plant.wait(leader.cluster.submit(ONE));
			await plant.until(() => odd.cluster.state?.getUint32(LAST) !== 0);
			await plant.until(() => machine.stateHash() === leader.member.machine.stateHash(), 60_000);
			await plant.advance(1000);
			assert.deepEqual(odd.cluster.state, leader.cluster.state);
			assert.equal(heard.at(-1), leader.cluster.state?.getUint32(offset));
		});

	it("keeps the program's writes from the node", async () => {
		const { plant, stations } = await started();
		stations[0].cluster.state?.setUint32(0, 99);
		assert.deepEqual(await plant.wait(stations[0].cluster.submit(ONE)), ONE);
	});

	it("says whether the board leads", async () => {
		const { plant, stations } = await started();
		const leading = () => stations.map(({ cluster }) => cluster.isLeader);
		assert.deepEqual(leading(), [true, false, false]);
		plant.isolate(stations[0]);
		await plant.until(() => !leading()[0] && leading().includes(true));
	});

	it("tells a watch when the fields of a StateMachine can be read", async () => {
		const plant = new Plant(3, { machine: () => new Tally() });
		const [, second] = await plant.elect();
		const heard: number[] = [];
		second.cluster.watchState(() => heard.push(second.member.machine.revision));
		await plant.wait(second.cluster.ready());
		await plant.wait(second.cluster.propose(commandOf(1)));
		assert.deepEqual(heard, [0, 1]);
	});
});
