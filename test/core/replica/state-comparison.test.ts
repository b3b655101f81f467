/** Members compare their states: a node whose state differs is found and reported, and its state is repaired. */
import assert from "node:assert/strict";
import { LINEARIZABLE } from "../../../core/client/node-calls.ts";
import { Configuration, ROLE_LEARNER } from "../../../core/configuration.ts";
import { EVENT_DIFFERS, EVENT_REBUILT, EVENT_REFUSAL } from "../../../core/events.ts";
import { FOLLOWER, LEADER } from "../../../core/raft/data/role.ts";
import { STATE_DIFFERS } from "../../../core/reasons.ts";
import { STATUS_REFUSAL } from "../../../core/wire/status.ts";
import { writeInPieces } from "../../../sim/world/pieces.ts";
import { askNode, cut, followerOf, get, leaderOf, memberOf, OPTIONS, statusOf, takeSnapshot } from "./asked-world.ts";
import { Compared, hashOf, PERIOD_MS, spoil } from "./compared.ts";

const CHOICES = { follower: followerOf, leader: leaderOf };

describe("states of members", () => {
	for (const [name, choose] of Object.entries(CHOICES)) {
		it(`a ${name} with a changed bit in memory rebuilds its state, and clients notice nothing`, () => {
			const world = new Compared(3);
			const node = choose(world);
			const leader = leaderOf(world);
			const right = hashOf(node);
			spoil(world, node, false);
			assert.notEqual(hashOf(node), right);
			world.awaitState(node, right, PERIOD_MS);
			assert.deepEqual(world.tellers(EVENT_REBUILT), [node.id]);
			assert.deepEqual(world.tellers(EVENT_REFUSAL), []);
			assert.equal(leaderOf(world), leader);
			world.run(world.nowMs + 2 * PERIOD_MS);
			for (const each of world.nodes) for (const other of world.nodes) assert.equal(world.difference(each, other), 0);
		});

		for (const pauseMs of [4000, 60_000])
			it(`a ${name} with a changed bit in a large state rebuilds it, if the cluster wakes every ${pauseMs} ms`, () => {
				const world = new Compared(3, 0, OPTIONS.seed, 300);
				for (let key = 0; key < 100; key++) world.put(`key ${key}`, "value");
				// Hashing then takes several turns, so the answer to the first question has no hash.
				for (const node of world.nodes) memberOf(node).work.perTurn = 200;
				world.run(world.nowMs + 1000);
				const node = choose(world);
				const right = hashOf(node);
				spoil(world, node, false);
				for (let wakes = 0; wakes < 8; wakes++) {
					askNode(world, world.client, get(leaderOf(world).id, LINEARIZABLE));
					world.run(world.nowMs + pauseMs);
					assert.ok(memberOf(node).raft.isQuiesced);
				}
				assert.equal(hashOf(node), right);
			});

		it(`a ${name} whose snapshot is wrong too stands back, and fetches the state of the others`, () => {
			const world = new Compared(3);
			const node = choose(world);
			const right = hashOf(node);
			spoil(world, node, true);
			assert.ok(world.runUntil(() => memberOf(node).raft.refusal.reason !== 0, world.nowMs + PERIOD_MS));
			assert.equal(statusOf(node)[STATUS_REFUSAL], STATE_DIFFERS);
			assert.equal(world.difference(node, node), 0);
			assert.notEqual(memberOf(node).raft.role, LEADER);
			world.client.client.timeoutMs = 500;
			assert.equal(askNode(world, world.client, get(node.id, LINEARIZABLE)).reason, STATE_DIFFERS);
			world.client.client.timeoutMs = 20_000;
			// The others serve, and the log grows meanwhile.
			world.put("new", "value");
			world.run(world.nowMs + 500);
			const serves = () => memberOf(node).raft.refusal.reason === 0;
			assert.ok(world.runUntil(serves, world.nowMs + 3 * PERIOD_MS));
			assert.equal(hashOf(node), hashOf(world.nodes[node.id % 3]), "the node serves before its state is right");
			assert.notEqual(hashOf(node), right);
			assert.equal(memberOf(node).snapshots.installed, 1);
			assert.equal(askNode(world, world.client, get(node.id, LINEARIZABLE)).value, "value");
			// The repaired state survives a restart.
			world.crash(node);
			world.boot(node);
			world.awaitState(node, hashOf(world.nodes[node.id % 3]), PERIOD_MS);
		});
	}

	it("a node whose memory changes right after a snapshot repairs its state from that snapshot", () => {
		const world = new Compared(3);
		const node = followerOf(world);
		const right = hashOf(node);
		takeSnapshot(world, node);
		spoil(world, node, false);
		world.awaitState(node, right, 2 * PERIOD_MS);
		assert.deepEqual(world.tellers(EVENT_REFUSAL), []);
	});

	it("a node fetches a state over a path that loses long datagrams", () => {
		const world = new Compared(3);
		const node = followerOf(world);
		for (let i = 0; i < 4; i++) world.put(`long ${i}`, "x".repeat(400));
		world.run(world.nowMs + 500);
		const right = hashOf(node);
		spoil(world, node, true);
		for (const other of world.nodes) if (other !== node) world.links.narrowTo(other.address, node.address, 500);
		world.awaitState(node, right, 3 * PERIOD_MS);
	});

	it("a node can fetch a state that is older than its commit index", () => {
		const world = new Compared(3);
		const [node, leader] = [followerOf(world), leaderOf(world)];
		spoil(world, node, true);
		memberOf(leader).snapshots.take();
		world.wake(leader, 0);
		world.run(world.nowMs + 500);
		for (let i = 0; i < 5; i++) world.put("later", `${i}`);
		world.run(world.nowMs + 500);
		const { raft, snapshots } = memberOf(node);
		const { commitIndex } = raft;
		assert.ok(world.runUntil(() => snapshots.installed > 0, world.nowMs + 2 * PERIOD_MS));
		assert.ok(raft.snapshot.index < commitIndex);
		assert.equal(raft.commitIndex, commitIndex);
		world.awaitState(node, hashOf(leader), PERIOD_MS);
	});

	it("a node takes no snapshot while it does not know whether its state is right", () => {
		const world = new Compared(3);
		const node = followerOf(world);
		const silent = world.nodes.find((each) => each !== node && each !== leaderOf(world)) ?? node;
		world.crash(silent);
		const right = hashOf(node);
		spoil(world, node, false);
		const { comparison, snapshots, raft } = memberOf(node);
		assert.ok(world.runUntil(() => comparison.isInDoubt(), world.nowMs + PERIOD_MS));
		// The node behaves as if its log were full.
		raft.storageBytes = 0;
		assert.equal(snapshots.isDue(), false);
		assert.equal(snapshots.waiting, true);
		world.awaitState(node, right, 5000);
		assert.equal(comparison.isInDoubt(), false);
	});

	it("a node that rebuilds its state abandons the snapshot that it is writing", () => {
		const world = new Compared(3);
		const node = followerOf(world);
		const { applier, snapshots } = memberOf(node);
		const right = hashOf(node);
		spoil(world, node, false);
		writeInPieces(memberOf(node).store);
		snapshots.take();
		while (snapshots.opening) memberOf(node).upkeep();
		assert.ok(snapshots.writing);
		assert.ok(snapshots.rebuild());
		assert.deepEqual([snapshots.writing, applier.isCareful], [false, false]);
		world.wake(node, 0);
		world.awaitState(node, right, 1000);
		assert.equal(snapshots.taken, 0);
	});

	it("the members compare their states after the same entry, even under load", () => {
		const world = new Compared(5);
		const node = followerOf(world);
		let writes = 0;
		const write = () => void world.client.put("busy", `${writes++}`, write);
		for (let i = 0; i < 4; i++) write();
		world.run(world.nowMs + 3000);
		// Now no snapshot is due before the comparison ends. One of the wrong state would leave nothing to rebuild from.
		memberOf(node).snapshots.take();
		world.run(world.nowMs + 1000);
		spoil(world, node, false);
		assert.ok(world.runUntil(() => world.tellers(EVENT_REBUILT).length > 0, world.nowMs + PERIOD_MS));
		assert.ok(writes > 1000, `${writes} writes`);
		assert.deepEqual(world.tellers(EVENT_REBUILT), [node.id]);
	});

	it("one against one: both rebuild their states, which repairs a changed bit in memory", () => {
		let both = 0;
		for (const witnesses of [0, 1])
			for (const seed of [1, 2, 3]) {
				const world = new Compared(2 + witnesses, witnesses, seed);
				const [one, two] = world.nodes;
				const right = hashOf(one);
				spoil(world, two, false);
				world.awaitState(two, right, PERIOD_MS);
				world.awaitState(one, right, 1000);
				const tellers = world.tellers(EVENT_REBUILT).sort();
				// The right node has no reason to if it hears the other one only after that one has rebuilt its state.
				assert.equal(tellers.at(-1), 2);
				if (tellers.length === 2) both++;
			}
		assert.ok(both >= 3);
	});

	it("one against one, with a wrong snapshot: both report it and serve, because no node can tell which is right", () => {
		const world = new Compared(3);
		const [one, two] = [leaderOf(world), followerOf(world)];
		const third = world.nodes.find((node) => node !== one && node !== two) ?? one;
		world.crash(third);
		const right = hashOf(one);
		spoil(world, two, true);
		world.run(world.nowMs + 3 * PERIOD_MS);
		assert.notEqual(hashOf(two), right);
		assert.deepEqual([world.difference(one, two), world.difference(two, one)], [STATE_DIFFERS, STATE_DIFFERS]);
		assert.deepEqual(world.tellers(EVENT_REFUSAL), []);
		assert.ok(world.tellers(EVENT_REBUILT).length <= 2, "the nodes rebuild their states again and again");
		world.put("key", "value");
		// Now two nodes agree against one.
		world.boot(third);
		world.awaitState(two, hashOf(one), 4 * PERIOD_MS);
	});

	for (const newest of ["no node has", "the right node has", "every node has"]) {
		it(`most wrong alike, but only in memory: all make them again, and all are right (${newest} a new snapshot)`, () => {
			for (const choose of [leaderOf, followerOf]) {
				const world = new Compared(3);
				const rightNode = choose(world);
				const right = hashOf(rightNode);
				for (const node of world.nodes) {
					if (newest === "no node has" || (newest === "the right node has" && node !== rightNode)) continue;
					memberOf(node).snapshots.take();
					world.wake(node, 0);
				}
				world.run(world.nowMs + 500);
				for (const node of world.nodes) if (node !== rightNode) spoil(world, node, false);
				world.run(world.nowMs + 4 * PERIOD_MS);
				assert.deepEqual(world.nodes.map(hashOf), [right, right, right]);
				for (const node of world.nodes) world.awaitState(node, right, 0);
			}
		});
	}

	it("that never agree are compared once in each period, and made again ever more rarely", () => {
		const world = new Compared(4);
		// As if two nodes had a build that comes to other states.
		for (const node of world.nodes.slice(2)) memberOf(node).store.hashSlice = () => 7;
		world.run(world.nowMs + PERIOD_MS);
		world.hellos.length = 0;
		const periods = 20;
		world.run(world.nowMs + periods * PERIOD_MS);
		// Each node asks three others and gets their answers, and may repeat a question.
		assert.ok(world.hellos.length < periods * 4 * 3 * 3, `${world.hellos.length} datagrams`);
		const rebuilt = world.tellers(EVENT_REBUILT).length;
		assert.ok(rebuilt <= 4 * 5, `${rebuilt} rebuilds`);
		assert.deepEqual(world.tellers(EVENT_REFUSAL), []);
	});

	it("two against two: a node that stood back against three serves again", () => {
		const world = new Compared(4);
		const node = followerOf(world);
		const refusal = () => memberOf(node).raft.refusal.reason;
		memberOf(node).store.hashSlice = () => 7;
		assert.ok(world.runUntil(() => refusal() === STATE_DIFFERS, world.nowMs + 2 * PERIOD_MS));
		const other = world.nodes.find((each) => each !== node && each !== leaderOf(world)) ?? node;
		memberOf(other).store.hashSlice = () => 7;
		assert.ok(world.runUntil(() => refusal() === 0, world.nowMs + 2 * PERIOD_MS));
		assert.equal(world.difference(node, leaderOf(world)), STATE_DIFFERS);
	});

	// Seed 396654: the node once refused to serve forever, because the fifth member was gone for good.
	it("two against two and a lost member: a node that took in a state is judged by that state", () => {
		const world = new Compared(5);
		const node = followerOf(world);
		const [lost] = world.nodes.filter((each) => each !== node && each !== leaderOf(world));
		world.crash(lost);
		const refusal = () => memberOf(node).raft.refusal.reason;
		memberOf(node).store.hashSlice = () => 7;
		assert.ok(world.runUntil(() => refusal() === STATE_DIFFERS, world.nowMs + 3 * PERIOD_MS));
		// As if the leader's state were another one than that of the two others, and the node had taken it in.
		memberOf(leaderOf(world)).store.hashSlice = () => 9;
		memberOf(node).store.hashSlice = () => 9;
		memberOf(node).snapshots.installed++;
		assert.ok(world.runUntil(() => refusal() === 0, world.nowMs + 3 * PERIOD_MS));
	});

	// Seed 669290: the leader's memory was wrong like that of most. It rebuilt its state, which was the node's then.
	it("two against two and a lost member: a node serves again when another one comes to its state", () => {
		const world = new Compared(5);
		const [node, leader] = [followerOf(world), leaderOf(world)];
		const [lost] = world.nodes.filter((each) => each !== node && each !== leader);
		world.crash(lost);
		const refusal = () => memberOf(node).raft.refusal.reason;
		memberOf(node).store.hashSlice = () => 7;
		assert.ok(world.runUntil(() => refusal() === STATE_DIFFERS, world.nowMs + 3 * PERIOD_MS));
		memberOf(leader).store.hashSlice = () => 7;
		// The leader has no snapshot that the node lacks.
		memberOf(leader).raft.snapshot.size = 0;
		assert.ok(world.runUntil(() => refusal() === 0, world.nowMs + 3 * PERIOD_MS));
	});

	it("an old datagram makes no node doubt its state", () => {
		const world = new Compared(3);
		const node = followerOf(world);
		const right = hashOf(node);
		const other = world.nodes.find((each) => each !== node && each !== leaderOf(world)) ?? node;
		// All nodes send what they know about a state that is wrong.
		spoil(world, other, true);
		world.run(world.nowMs + PERIOD_MS / 2);
		world.awaitState(other, right, 3 * PERIOD_MS);
		const before = [EVENT_DIFFERS, EVENT_REBUILT, EVENT_REFUSAL].map((event) => world.tellers(event).length);
		const old = [...world.hellos];
		assert.ok(old.length > 20);
		for (let round = 0; round < 5; round++) {
			// This node is down, so it cannot contradict the old datagrams.
			if (round === 2) world.crash(other);
			for (const { bytes, from, to } of old) {
				const receiver = world.nodes[to - 1];
				if (receiver.replica === null) continue;
				receiver.network.arrive({ fromAddress: from, fromPort: 7000, bytes });
				world.wake(receiver, 0);
				world.run(world.nowMs + 20);
			}
		}
		world.run(world.nowMs + PERIOD_MS);
		const after = [EVENT_DIFFERS, EVENT_REBUILT, EVENT_REFUSAL].map((event) => world.tellers(event).length);
		assert.deepEqual(after, before);
		assert.deepEqual([hashOf(node), hashOf(leaderOf(world))], [right, right]);
	});

	it("a difference that cannot be repaired does not wear out the flash", () => {
		const world = new Compared(3);
		const node = followerOf(world);
		const { snapshots, store } = memberOf(node);
		// The node computes other hashes, as if its build had a mistake.
		store.hashSlice = () => 7;
		world.run(world.nowMs + 3 * PERIOD_MS);
		assert.equal(statusOf(node)[STATUS_REFUSAL], STATE_DIFFERS);
		const { installed } = snapshots;
		const programs = memberOf(node).journal.medium.programs;
		world.run(world.nowMs + 20 * PERIOD_MS);
		assert.ok(installed <= 1);
		assert.deepEqual([snapshots.installed, memberOf(node).journal.medium.programs], [installed, programs]);
	});

	it("a node that stands back may lead after a long time without a leader, until the others contradict it", () => {
		const world = new Compared(3);
		const node = followerOf(world);
		const others = world.nodes.filter((each) => each !== node);
		const { raft, store } = memberOf(node);
		store.hashSlice = () => 7;
		const standsBack = () => raft.refusal.reason === STATE_DIFFERS;
		assert.ok(world.runUntil(standsBack, world.nowMs + 2 * PERIOD_MS));
		for (const each of others) world.crash(each);
		world.run(world.nowMs + 5000);
		assert.ok(standsBack());
		assert.ok(world.runUntil(() => !standsBack() && raft.role !== FOLLOWER, world.nowMs + PERIOD_MS));
		for (const each of others) world.boot(each);
		assert.ok(world.runUntil(standsBack, world.nowMs + 2 * PERIOD_MS));
		assert.ok(world.runUntil(() => others.includes(world.leader() ?? node), world.nowMs + PERIOD_MS));
	});

	it("a node that stands back leads when it is the only voter left, although the others still ask it", () => {
		const world = new Compared(3);
		const node = followerOf(world);
		const { raft, store } = memberOf(node);
		store.hashSlice = () => 7;
		const standsBack = () => raft.refusal.reason === STATE_DIFFERS;
		assert.ok(world.runUntil(standsBack, world.nowMs + 2 * PERIOD_MS));
		// The leader compares states once more while it hands over. Then it asks as a learner.
		world.run(world.nowMs + 8000);
		const leader = leaderOf(world);
		const { configuration } = memberOf(leader).raft;
		const next = new Configuration(OPTIONS.limits.members);
		next.copyFrom(configuration);
		for (const { id } of world.nodes) if (id !== node.id) next.roles[next.slotOf(id)] = ROLE_LEARNER;
		assert.ok(leader.replica && leader.replica.changeConfiguration(next, configuration.index) >= 0);
		world.wake(leader, 0);
		assert.ok(world.runUntil(() => raft.role === LEADER, world.nowMs + 3 * PERIOD_MS));
	});

	it("a node that hears no other node compares nothing", () => {
		const world = new Compared(3);
		const node = followerOf(world);
		cut(world, node, true);
		spoil(world, node, false);
		world.run(world.nowMs + 3 * PERIOD_MS);
		assert.deepEqual(
			[EVENT_DIFFERS, EVENT_REBUILT].map((event) => world.tellers(event)),
			[[], []],
		);
		cut(world, node, false);
		world.awaitState(node, hashOf(leaderOf(world)), 2 * PERIOD_MS);
	});
});
