import assert from "node:assert/strict";
import { Client } from "../../../core/client/client.ts";
import { PUT, REGISTER } from "../../../core/command.ts";
import { UNFORMATTED } from "../../../core/journal/status.ts";
import { PROFILE_M } from "../../../core/limits.ts";
import { BUSY, DONE, LOG_FULL, UNFORMATTED as NOT_FORMATTED, OUTCOME_UNKNOWN } from "../../../core/reasons.ts";
import { Replica } from "../../../core/replica/replica.ts";
import { UNFORMATTED_ROLE } from "../../../core/wire/status.ts";
import { portsWith } from "../../../sim/bench/node.ts";
import { MemoryFlash } from "../../../sim/flash/memory-flash.ts";
import { CALM } from "../../../sim/options/links.ts";
import { Random } from "../../../sim/random.ts";
import { SimulatedNetwork } from "../../../sim/world/network.ts";
import { BASE_ADDRESS, PORT, type SimulatedNode, World } from "../../../sim/world/world.ts";
import { encode } from "../store/machine.ts";

function cluster(nodes: number, limits = PROFILE_M): World {
	const world = new World({ seed: 1, nodes, limits, flashBytes: 512 * 1024, network: CALM });
	for (const node of world.nodes) world.boot(node);
	assert.ok(world.runUntil(() => world.leader() !== undefined, 10_000));
	return world;
}

function replicaOf(node: SimulatedNode | undefined): Replica {
	assert.ok(node?.replica);
	return node.replica;
}

/** The application on the leader: proposes commands and records their outcomes. */
class Caller {
	readonly answers: number[] = [];
	readonly world: World;
	readonly replica: Replica;
	private sequence = 0;
	private session = 0;

	constructor(world: World) {
		this.world = world;
		this.replica = replicaOf(world.leader());
		this.replica.application = { answered: (_call, reason) => this.answers.push(reason) };
		assert.ok(this.propose(encode({ operation: REGISTER, nonceHigh: 1, nonceLow: 2 })) >= 0);
		world.run(world.nowMs + 500);
		this.session = this.replica.member?.store.sessions.table[0].id ?? 0;
		assert.deepEqual(this.answers, [DONE]);
	}

	private propose(command: Uint8Array): number {
		return this.replica.propose(command, 0, command.length);
	}

	/** @returns the result of `propose`: a call, or the negated reason */
	write(operation: number, key: string, value = new Uint8Array(0)): number {
		const call = this.propose(encode({ operation, session: this.session, sequence: ++this.sequence }, key, value));
		if (call < 0) this.sequence--;
		return call;
	}
}

describe("a replica", () => {
	it("never formats itself: with blank flash it answers only status requests, and the flash stays blank", () => {
		const flash = new MemoryFlash(512 * 1024, 4096);
		const network = new SimulatedNetwork(1, 1, () => undefined);
		const replica = new Replica(portsWith(flash, { network }), PROFILE_M);
		assert.equal(replica.journalStatus, UNFORMATTED);
		assert.equal(replica.propose(new Uint8Array(16), 0, 16), -NOT_FORMATTED);
		replica.turn();
		assert.ok(flash.bytes.every((byte) => byte === 0xff));
	});

	it("refuses proposals by name while no majority accepts them, and continues when the majority is back", () => {
		const world = cluster(3);
		const caller = new Caller(world);
		const leader = world.leader();
		for (const node of world.nodes) if (node !== leader) world.crash(node);
		const reasons = new Set<number>();
		const value = new Uint8Array(500);
		for (let i = 0; i < 200; i++) {
			const call = caller.write(PUT, `key${i}`, value);
			if (call < 0) reasons.add(-call);
		}
		assert.ok(reasons.size > 0, "nothing was refused");
		for (const reason of reasons) assert.ok(reason === BUSY || reason === LOG_FULL, String(reason));
		for (const node of world.nodes) if (node !== leader) world.boot(node);
		world.run(world.nowMs + 10_000);
		// Each accepted call has exactly one answer: done, or unknown if the leader stepped down meanwhile.
		for (const reason of caller.answers) assert.ok(reason === DONE || reason === OUTCOME_UNKNOWN, String(reason));
		const next = new Set(world.nodes.map((node) => node.replica?.member?.store.stateHash()));
		assert.equal(next.size, 1);
		assert.ok(world.leader(), "no leader in the end");
	});

	it("ignores datagrams that are noise, mutated or from another cluster", () => {
		const world = cluster(3);
		world.run(world.nowMs + 1000);
		const target = world.nodes[0];
		const replica = replicaOf(target);
		const seen: Uint8Array[] = [];
		const listener = world.addStranger(BASE_ADDRESS + 99, PORT, () => undefined);
		const random = new Random(7);
		// The test mutates real traffic.
		const network = target.network;
		const receive = network.receive.bind(network);
		network.receive = (buffer: Uint8Array) => {
			const length = receive(buffer);
			if (length > 0 && seen.length < 50) seen.push(buffer.slice(0, length));
			return length;
		};
		world.run(world.nowMs + 2000);
		network.receive = receive;
		assert.ok(seen.length > 5);
		const raft = replica.member?.raft;
		const before = [raft?.term, raft?.log.lastIndex, raft?.commitIndex, replica.member?.store.stateHash()];
		const drops = () => replica.frame.drops.reduce((sum, count) => sum + count, 0);
		const dropsBefore = drops();
		let sent = 0;
		for (let i = 0; i < 20_000; i++) {
			const base = seen[random.below(seen.length)];
			const bytes = random.chance(500) ? base.slice() : new Uint8Array(random.below(80));
			if (bytes.length !== base.length) for (let k = 0; k < bytes.length; k++) bytes[k] = random.below(256);
			else bytes[random.below(bytes.length)] ^= 1 << random.below(8);
			network.arrive({ fromAddress: BASE_ADDRESS + 99, fromPort: PORT, bytes });
			sent++;
			if (i % 16 === 0) replica.turn();
		}
		replica.turn();
		const after = [raft?.term, raft?.log.lastIndex, raft?.commitIndex, replica.member?.store.stateHash()];
		assert.deepEqual(after, before);
		const empty = network.dropped;
		assert.ok(drops() - dropsBefore + empty >= sent * 0.95, `${drops() - dropsBefore} of ${sent} were counted`);
		world.run(world.nowMs + 100);
		assert.equal(listener.receive(new Uint8Array(1472)), 0, "noise was answered");
	});
});

describe("a node that was never formatted", () => {
	it("answers a status request with UNFORMATTED, and no other request", () => {
		const answers: { network: SimulatedNetwork; bytes: Uint8Array }[] = [];
		const client = new Client({ members: 3, writes: 1, reads: 2, requestBytes: 64 }, 0, 0, 1, 2, 3);
		client.members.set(1, 77, 7000);
		const network: SimulatedNetwork = new SimulatedNetwork(77, 7000, (_address, _port, datagram) =>
			answers.push({ network, bytes: datagram.bytes }),
		);
		const replica = new Replica(portsWith(new MemoryFlash(512 * 1024, 4096), { network }), PROFILE_M);
		client.tick(0);
		assert.equal(client.status(5, 1), DONE);
		assert.equal(client.get(6, Uint8Array.of(1), 0, 1), DONE);
		while (client.nextDatagram()) {
			const bytes = client.datagram.slice(0, client.datagramLength);
			network.arrive({ fromAddress: 1, fromPort: 1, bytes });
		}
		replica.turn();
		assert.equal(answers.length, 1, "one answer, to the status request");
		client.receive(answers[0].bytes, answers[0].bytes.length);
		const call = client.nextAnswer();
		assert.equal(call?.call, 5);
		assert.equal(call?.reason, DONE);
		const numbers = [...call.answer.slice(call.answerOffset, call.answerOffset + 3)];
		// Id 0, incarnation 0, and the role of a node that has no role.
		assert.deepEqual(numbers, [0, 0, UNFORMATTED_ROLE]);
	});
});
