/** Services beside writes, and reads at the leader: they happen, they hold, and their checks can fail. */
import assert from "node:assert/strict";
import type { Call } from "../../core/client/call.ts";
import { EVENT_LEADER } from "../../core/events.ts";
import { DONE } from "../../core/reasons.ts";
import { Leases } from "../../sim/checks/leases.ts";
import { Ledger } from "../../sim/checks/ledger.ts";
import { LocalReads } from "../../sim/checks/local-reads.ts";
import type { Operation } from "../../sim/history/history.ts";
import { CALM } from "../../sim/options/links.ts";
import { FAULTS } from "../../sim/options/names.ts";
import { drawOptions, type Overrides } from "../../sim/options/options.ts";
import type { NodeQuestion } from "../../sim/world/client.ts";
import { NO_SERVICES, type Services } from "../../sim/world/services.ts";
import { World } from "../../sim/world/world.ts";
import { observe } from "../core/replica/asked-world.ts";
import { reach, seedsUpTo } from "./reach.ts";

function reachServices(seeds: number, overrides: Overrides, demand: (sum: Services) => void): void {
	reach(seedsUpTo(seeds), overrides, (sumOf) => {
		const sum: Services = { ...NO_SERVICES };
		for (const name of Object.keys(sum) as (keyof Services)[]) sum[name] = sumOf(({ services }) => services[name]);
		demand(sum);
	});
}

describe("services in the simulator", () => {
	it("all happen within 130 seeds, and no lease outlives its leader", () =>
		reachServices(130, {}, (sum) => {
			const {
				copiesSpared: _spared,
				drainsLate: _late,
				drainsRefused: _refused,
				drainsUnknown: _unknown,
				handOversByPriority: _byPriority,
				leaseReadsLate,
				leasesOutlived,
				pathsGrown: _grown,
				staleHistories,
				...happen
			} = sum;
			for (const [name, count] of Object.entries(happen)) assert.ok(count > 0, `${name} never happened`);
			assert.equal(leaseReadsLate + leasesOutlived + staleHistories, 0);
			assert.ok(sum.followerReads > 500 && sum.localReads > 500 && sum.leaseReads > 500, JSON.stringify(sum));
			assert.ok(sum.transfersDone > 50 && sum.drainsDone > 50);
		}));

	// It stands here because it counts in the same runs as the test above.
	it("meet every fault within 150 seeds", () =>
		reach(seedsUpTo(150), {}, (sum) => {
			// If a fault never happened, the run shows nothing about it.
			for (const fault of [...FAULTS, "lost answers"] as const)
				assert.ok(sum(({ matrix }) => matrix.total(fault)) > 0, `${fault} never happened`);
			const [committed, installed] = [sum((run) => run.committed), sum((run) => run.snapshotsInstalled)];
			assert.ok(committed > 15_000 && installed > 0, `${committed} committed, ${installed} installed`);
		}));

	it("show stale reads from leases when clocks err by more than allowed", () =>
		reachServices(150, { wildClocks: true }, ({ leaseReadsLate, staleHistories }) => {
			assert.ok(leaseReadsLate > 0 && staleHistories > 0, `${leaseReadsLate} late, ${staleHistories} histories`);
		}));

	it("have no jumping clocks together with leases, unless an option asks for wild clocks or jumps", () => {
		const isJump = (name: string) => name === "clock jump" || name === "impatience";
		const drawn = Array.from({ length: 300 }, (_, seed) => drawOptions(seed));
		const leased = drawn.filter(({ leaseMs }) => leaseMs > 0);
		assert.ok(leased.length > 50 && leased.length < 150);
		assert.ok(leased.every(({ faults }) => !faults.some(isJump)));
		assert.ok(leased.every(({ clockSpreadPermille, driftPerMille }) => clockSpreadPermille <= driftPerMille));
		const wild = leased.map(({ seed }) => drawOptions(seed, { wildClocks: true }));
		assert.ok(wild.some(({ faults }) => faults.some(isJump)));
		const asked = leased.map(({ seed }) => drawOptions(seed, { only: ["clock jump"] }));
		assert.ok(asked.every(({ faults, leaseMs }) => faults.includes("clock jump") && leaseMs === 0));
	});

	it("include a check that finds a lease in use while another node leads a later term", () => {
		const { limits, flashBytes } = drawOptions(1);
		const leaseMs = 1174;
		const world = new World({ seed: 1, nodes: 1, limits, flashBytes, network: CALM, leaseMs });
		const services: Services = { ...NO_SERVICES };
		const leases = new Leases(world, services, false);
		const [node] = world.nodes;
		observe(world, {
			booted: (each) => leases.booted(each),
			traced: (_node, event, term) => leases.traced(event, term),
			turned: (each) => leases.turned(each),
		});
		world.boot(node);
		world.run(5000);
		const raft = node.replica?.member?.raft;
		assert.ok(raft !== undefined);
		const read = () => {
			assert.equal(raft.read(1), DONE);
			assert.ok(raft.takeCompletion());
			leases.turned(node);
		};
		read();
		assert.equal(services.leaseReads, 1);
		assert.throws(() => leases.traced(EVENT_LEADER, raft.term + 1), /lease: node 1 holds one of term/);
		assert.throws(read, /lease: node 1 holds one of term \d+ while \d+ is led/);
	});
});

describe("the check of local reads", () => {
	const QUESTION: NodeQuestion = { operation: "get", key: "6b00", node: 1, isLocal: true, notBefore: 0 };
	const answer = { reason: DONE, index: 0, revision: 5, modRevision: 5, createRevision: 1, version: 2, more: false };
	const call = { ...answer, ageMs: 10, member: 1, leader: 2, term: 1, answer: Uint8Array.of(7), answerOffset: 0 };
	const write = { operation: "put", outcome: "done", reason: "DONE", key: "6b00" };
	const put = (revision: number, value: string) => ({ ...write, value, answer: { revision } }) as Operation;

	function reads() {
		const { limits, flashBytes } = drawOptions(1);
		const world = new World({ seed: 1, nodes: 2, limits, flashBytes, network: CALM });
		world.nowMs = 1000;
		const local = new LocalReads(world, { ...NO_SERVICES }, new Ledger(0), 0);
		local.traced(EVENT_LEADER, 1);
		return {
			local,
			world,
			tell: (changes: Partial<Call>, notBefore = 0) => {
				const told = { ...call, answerLength: 1, ageMs: 2 ** 48 - 1, ...changes } as Call;
				local.answered({ question: { ...QUESTION, notBefore }, askedMs: 1000, call: told });
			},
		};
	}

	it("accepts right answers", () => {
		const { local, tell } = reads();
		tell({});
		local.judge([put(4, "06"), put(5, "07"), put(6, "08")]);
	});

	it("finds an answer that is not committed, or older than the wanted revision", () => {
		assert.throws(() => reads().tell({ index: 1 }), /entry 1 is not committed/);
		assert.throws(() => reads().tell({}, 6), /revision 5 for one not before 6/);
	});

	it("finds an age that is too low", () => {
		assert.throws(() => reads().tell({ ageMs: 10 }), /heard no leader since/);
		const { local, tell } = reads();
		assert.doesNotThrow(() => tell({ ageMs: 10, leader: 1 }));
		local.traced(EVENT_LEADER, 2);
		assert.doesNotThrow(() => tell({ ageMs: 10, leader: 1 }));
	});

	it("lets a node hear its leader only after the work of its flash", () => {
		const { tell, world } = reads();
		const [{ flash, network }] = world.nodes;
		const sealed = new Uint8Array(40).fill(1);
		world.nowMs = 800;
		flash.busyMs = 195;
		network.arrive({ fromAddress: 1, fromPort: 1, bytes: sealed });
		network.receive(new Uint8Array(40));
		tell({ ageMs: 5 });
		assert.throws(() => tell({ ageMs: 0 }), /heard no leader since/);
	});

	it("finds a value that nobody wrote, or that was already overwritten", () => {
		const wrong: readonly [Partial<Call>, Operation[], RegExp][] = [
			[{}, [put(3, "07"), put(5, "08")], /another value/],
			[{ modRevision: 4 }, [put(4, "07"), put(5, "08")], /misses what happened at 5/],
			[{ modRevision: 6 }, [], /was changed at 6/],
			[{}, [put(3, "06")], /was never written so/],
			[{ modRevision: 0 }, [put(5, "08")], /misses the write at 5/],
		];
		for (const [changes, operations, message] of wrong) {
			const { local, tell } = reads();
			tell(changes);
			assert.throws(() => local.judge(operations), message);
		}
	});

	it("finds two states at one index", () => {
		const { local, tell } = reads();
		tell({});
		tell({ revision: 6 });
		assert.throws(() => local.judge([put(5, "07")]), /revision 5 after entry 0, 6 after 0/);
	});
});
