/**
 * Whole replicas on paths that lose datagrams above their MTU. Members behind such paths catch up from RAM, from
 * flash and by snapshots, and the next leader commits. The leader's peer table names a member that accepts no entries.
 */
import assert from "node:assert/strict";
import { Configuration, ROLE_LEARNER } from "../../../core/configuration.ts";
import { PROFILE_M } from "../../../core/limits.ts";
import { ENTRIES_BYTES_MAX } from "../../../core/raft/data/paths.ts";
import { SNAPSHOT } from "../../../core/raft/data/progress.ts";
import { DONE } from "../../../core/reasons.ts";
import { PEER_BYTES, PEER_SILENT_MS, PEER_UNANSWERED } from "../../../core/wire/status.ts";
import { CALM } from "../../../sim/options/links.ts";
import { PORT, type SimulatedNode, World } from "../../../sim/world/world.ts";
import { SimulatedClient } from "../client/simulated-client.ts";
import { ask, observe, raftOf, rowOf, serving } from "./asked-world.ts";

/** Small enough that the log on flash holds less than a thousand entries. */
const SMALL_FLASH_BYTES = 192 * 1024;

/** Three members and a client whose paths carry full datagrams. */
class NarrowWorld extends World {
	readonly client: SimulatedClient;
	private puts = 0;

	constructor(nodes = 3, witnesses = 0, flashBytes = 512 * 1024) {
		super({ seed: 11, nodes, witnesses, spares: 1, limits: PROFILE_M, flashBytes, network: CALM });
		this.client = new SimulatedClient(this, 1, 1);
		for (const node of this.nodes) if (!node.joins) this.boot(node);
		this.serving();
	}

	serving(): SimulatedNode {
		return serving(this, 10_000);
	}

	/** A member that is not the leader, the last one of them. */
	follower(): SimulatedNode {
		const leader = this.serving();
		return this.nodes.filter((node) => node !== leader && !node.joins).at(-1) as SimulatedNode;
	}

	/** Loses datagrams between members above this many bytes of UDP payload. */
	narrow(bytes: number): void {
		for (const from of this.nodes)
			for (const to of this.nodes) if (from !== to) this.links.narrowTo(from.address, to.address, bytes);
	}

	put(count: number, length: number): void {
		for (let i = 0; i < count; i++) {
			const key = `key${this.puts++ % 40}`;
			assert.equal(ask(this, (done) => this.client.put(key, "v".repeat(length), done)).reason, DONE);
		}
	}

	/** Asserts that the node applies everything that the leader has committed, within this time. */
	assertCaughtUp(node: SimulatedNode, withinMs: number): void {
		const leader = raftOf(this.serving());
		const isThere = (): boolean => raftOf(node).appliedIndex >= leader.log.lastIndex;
		assert.ok(
			this.runUntil(isThere, this.nowMs + withinMs),
			`node ${node.id} is stuck at ${raftOf(node).appliedIndex}`,
		);
	}

	bytesTo(node: SimulatedNode): number {
		const raft = raftOf(this.serving());
		return raft.progress.paths.bytes[raft.slots.find(node.id, node.incarnation)];
	}

	/** The leader's row about a member. */
	rowOf(node: SimulatedNode): Float64Array {
		return rowOf(this.serving(), node.id);
	}
}

interface Returned {
	readonly w: NarrowWorld;
	readonly node: SimulatedNode;
}

/** A member is down while the others take some puts, and restarts behind narrow paths. */
function returned(puts: number, length: number, bytes: number, witnesses = 0, flashBytes = 512 * 1024): Returned {
	const w = new NarrowWorld(3, witnesses, flashBytes);
	const node = w.follower();
	w.crash(node);
	w.put(puts, length);
	w.narrow(bytes);
	w.boot(node);
	return { w, node };
}

/** The leader loses power. The others elect a new one, which commits and serves. */
function assertNextLeads(w: NarrowWorld): void {
	const leader = w.serving();
	w.crash(leader);
	assert.ok(
		w.runUntil(() => w.leader() !== undefined, w.nowMs + 10_000),
		"nobody leads",
	);
	w.serving();
	w.put(1, 100);
}

describe("whole replicas on paths with a small MTU", () => {
	it("lets a member that was stopped catch up, and the next leader commit", () => {
		const { node, w } = returned(30, 100, 1252);
		w.assertCaughtUp(node, 3000);
		assert.ok(w.bytesTo(node) < ENTRIES_BYTES_MAX);
		assertNextLeads(w);
	});

	it("lets the next leader commit although the previous one died in between", () => {
		const { node, w } = returned(30, 100, 1252);
		w.run(w.nowMs + 100);
		assert.ok(raftOf(node).appliedIndex < 30);
		assertNextLeads(w);
		w.assertCaughtUp(node, 3000);
	});

	for (const bytes of [1252, 548, 300])
		it(`delivers entries that the leader reads from flash, ${bytes} bytes at most`, () => {
			const { node, w } = returned(600, 100, bytes);
			const leader = raftOf(w.serving());
			assert.ok(leader.log.baseIndex === 0 && leader.log.firstCached > 100, "the entries are still in RAM");
			w.assertCaughtUp(node, 10_000);
			assert.equal(raftOf(node).snapshot.index, 0);
			assertNextLeads(w);
		});

	it("delivers the first entries of a leader that has none in RAM", () => {
		const w = new NarrowWorld();
		const leader = w.serving();
		const node = w.follower();
		w.crash(node);
		w.put(20, 300);
		for (const one of w.nodes) if (one.replica !== null) w.crash(one);
		w.narrow(548);
		for (const one of w.nodes) if (!one.joins) w.boot(one);
		assert.ok(raftOf(leader).log.firstCached > raftOf(leader).log.lastIndex);
		w.serving();
		w.assertCaughtUp(node, 10_000);
	});

	for (const bytes of [1000, 600, 400])
		it(`delivers a snapshot to a member that is far behind, ${bytes} bytes at most`, () => {
			const { node, w } = returned(1200, 100, bytes, 0, SMALL_FLASH_BYTES);
			const leader = w.serving();
			assert.ok(raftOf(leader).log.baseIndex > 100, "the log still holds the entries that the member lacks");
			w.assertCaughtUp(node, 20_000);
			assert.ok(raftOf(node).snapshot.index > 0);
			assertNextLeads(w);
		});

	for (const bytes of [1000, 600])
		it(`lets a new member join, ${bytes} bytes at most`, () => {
			const w = new NarrowWorld();
			w.put(1100, 100);
			w.narrow(bytes);
			const node = w.nodes.at(-1) as SimulatedNode;
			w.boot(node);
			const leader = w.serving().replica;
			assert.ok(leader !== null && leader.member !== null);
			const next = new Configuration(PROFILE_M.members);
			next.copyFrom(leader.member.raft.configuration);
			next.add(node.id, node.incarnation, ROLE_LEARNER, node.address, PORT);
			assert.ok(leader.changeConfiguration(next, leader.member.raft.configuration.index) >= 0);
			w.assertCaughtUp(node, 20_000);
		});

	it("lets a witness catch up, from RAM and from flash", () => {
		for (const puts of [60, 600]) {
			const { node, w } = returned(puts, 100, 200, 1);
			assert.ok(raftOf(node).isWitness);
			// The other member keeps the state. Its entries are longer than the path carries.
			for (const from of w.nodes)
				for (const to of w.nodes) if (from !== node && to !== node) w.links.widen(from.address, to.address);
			w.assertCaughtUp(node, 10_000);
		}
	});

	it("limits datagrams to the affected peer only: the others still get datagrams of full length", () => {
		const w = new NarrowWorld(5);
		const leader = w.serving();
		const [one, other] = w.nodes.filter((node) => node !== leader && !node.joins);
		for (const node of [one, other]) w.crash(node);
		w.put(600, 100);
		w.links.narrowTo(leader.address, one.address, 548);
		for (const node of [one, other]) w.boot(node);
		w.assertCaughtUp(one, 10_000);
		w.assertCaughtUp(other, 1000);
		assert.ok(w.bytesTo(one) < 548);
		assert.equal(w.bytesTo(other), ENTRIES_BYTES_MAX);
	});

	it("builds a body for each size when two peers get the same entries from flash in one turn", () => {
		const w = new NarrowWorld(5);
		const leader = w.serving();
		const [one, other] = w.nodes.filter((node) => node !== leader && !node.joins);
		for (const node of [one, other]) w.crash(node);
		w.put(600, 100);
		const raft = raftOf(leader);
		const { progress } = raft;
		const placeOf = ({ id, incarnation }: SimulatedNode): number => raft.slots.find(id, incarnation);
		for (const node of [one, other]) progress.enterProbe(placeOf(node), 3);
		progress.paths.bytes[placeOf(one)] = 300;
		progress.hasPaths = true;
		raft.appendsDue = true;
		const longest = new Map<number, number>();
		observe(w, {
			sent: (_node, bytes, length) => longest.set(bytes[7], Math.max(longest.get(bytes[7]) ?? 0, length)),
		});
		w.wake(leader, 0);
		w.run(w.nowMs + 10);
		w.watcher = null;
		assert.ok((longest.get(one.id) ?? 0) < 400, `${longest.get(one.id)} bytes`);
		assert.ok((longest.get(other.id) ?? 0) > 1000, `${longest.get(other.id)} bytes`);
	});

	it("reports a peer that answers heartbeats but accepts no entries", () => {
		const { node, w } = returned(30, 400, 300);
		w.run(w.nowMs + 6000);
		const row = w.rowOf(node);
		assert.ok(row[PEER_UNANSWERED] > 20, `${row[PEER_UNANSWERED]} heartbeats`);
		assert.ok(row[PEER_BYTES] < 512, `${row[PEER_BYTES]} bytes`);
		assert.ok(row[PEER_SILENT_MS] < 300);
		for (const other of w.nodes) if (other !== node && !other.joins) assert.equal(w.rowOf(other)[PEER_UNANSWERED], 0);
		for (const from of w.nodes) for (const to of w.nodes) w.links.widen(from.address, to.address);
		w.assertCaughtUp(node, 3000);
		w.run(w.nowMs + 500);
		assert.equal(w.rowOf(node)[PEER_UNANSWERED], 0);
	});

	it("keeps long datagrams for a peer whose link loses three in ten of any length", () => {
		const w = new NarrowWorld();
		const node = w.follower();
		w.crash(node);
		w.put(400, 400);
		w.boot(node);
		w.links.faults.lossPermille = 300;
		let least = ENTRIES_BYTES_MAX;
		for (let step = 0; step < 200 && w.leader() !== undefined; step++, w.run(w.nowMs + 100))
			least = Math.min(least, w.bytesTo(node));
		assert.ok(least >= ENTRIES_BYTES_MAX >> 1, `${least} bytes`);
	});

	it("does not take a loss of one datagram in five for a narrow path: the size soon is the full one again", () => {
		const w = new NarrowWorld();
		const node = w.follower();
		w.crash(node);
		w.put(60, 400);
		w.boot(node);
		w.links.faults.lossPermille = 200;
		w.run(w.nowMs + 5000);
		w.links.faults.lossPermille = 0;
		w.assertCaughtUp(node, 5000);
		const isFull = (): boolean => w.bytesTo(node) === ENTRIES_BYTES_MAX;
		for (let second = 0; second < 60 && !isFull(); second++) {
			w.put(10, 500);
			w.run(w.nowMs + 900);
		}
		assert.ok(isFull(), `${w.bytesTo(node)} bytes`);
	});

	it("still sends heartbeats to the receiver of a snapshot, so that it does not stand for election", () => {
		const { node, w } = returned(1200, 100, 200, 0, SMALL_FLASH_BYTES);
		const leader = w.serving();
		w.run(w.nowMs + 10_000);
		// No chunk of 256 bytes gets through.
		const raft = raftOf(leader);
		const slot = raft.slots.find(node.id, node.incarnation);
		assert.equal(raft.progress.state[slot], SNAPSHOT);
		assert.equal(raftOf(node).leader, raftOf(node).slots.find(leader.id, leader.incarnation));
		assert.ok(w.rowOf(node)[PEER_UNANSWERED] > 20);
		assert.equal(w.leader(), leader);
	});
});
