/**
 * Leases under their worst conditions, at random. Orders to stand for election, responses and appends are held back,
 * and arrive late and twice. Leaders are cut off together with the order's target, and nodes restart in between. Clocks
 * err by as much as the configuration allows. No read may miss a completed write.
 */
import assert from "node:assert/strict";
import { PROBES_LEVEL } from "../../../core/level.ts";
import { APPEND_REQUEST, TIMEOUT_NOW, TRANSFER_VOTE_REQUEST } from "../../../core/raft/data/messages.ts";
import type { Raft } from "../../../core/raft/raft.ts";
import { paused } from "../../../core/raft/rules/timers.ts";
import { transferLeadership } from "../../../core/raft/rules/transfer.ts";
import { Random } from "../../../sim/random.ts";
import { Cluster } from "./cluster.ts";
import { configurationOf } from "./configurations.ts";
import type { Member } from "./member.ts";
import type { Packet } from "./watcher.ts";

const LEASE_MS = 1174;
const STEPS = 600;
const HEARTBEAT_MS = 150;
/** Packets that may still arrive. */
const KEPT = 60;

export class LeaseStorm {
	leaseReads = 0;
	reads = 0;
	writes = 0;
	orders = 0;
	private readonly random: Random;
	private readonly cluster: Cluster;
	private readonly cut: boolean[][];
	private readonly hasProbes: boolean;
	private kept: Packet[] = [];
	private doneIndex = 0;
	private nextCall = 1;
	private isAsking = false;

	/** @param hasProbes leaders switch the leases off and on, so that some followers probe and vote soon */
	constructor(seed: number, quietAfterMs: number, hasProbes: boolean) {
		this.hasProbes = hasProbes;
		this.random = new Random(seed ^ 0x2c1b3c6d);
		const count = seed % 3 === 0 ? 5 : 3;
		const limits = { proposals: 12, reads: 8, termRuns: 64 };
		const level = hasProbes ? PROBES_LEVEL : 1;
		this.cluster = new Cluster(count, 0, limits, seed, {}, { leaseMs: LEASE_MS, level, quietAfterMs });
		for (let slot = 0; slot < count; slot++) this.cluster.rates[slot] = 1 + (this.random.below(21) - 10) / 1000;
		this.cut = this.cluster.members.map(() => this.cluster.members.map(() => false));
	}

	run(): void {
		for (let step = 0; step < STEPS; step++) this.step();
		this.heal();
		this.startAll();
		for (let i = 0; i < 200 && (this.cluster.pending.size > 0 || i < 20); i++) {
			for (const member of this.cluster.members) this.cluster.tick(member);
			this.cluster.settle();
			this.cluster.nowMs += 60;
		}
		assert.equal(this.cluster.pending.size, 0, "a call was never answered");
	}

	private step(): void {
		const { random } = this;
		const leader = this.cluster.leaders()[0];
		const some = this.cluster.members[random.below(this.cluster.members.length)];
		if (this.hasProbes && leader !== undefined && random.chance(50)) this.switchLeases(leader);
		switch (random.below(14)) {
			case 0:
				return this.askLeaders();
			case 1:
				return this.write();
			case 2:
				if (leader !== undefined && random.below(3) === 0) this.order(leader, some);
				return;
			case 3:
				if (leader !== undefined && random.chance(500)) this.isolate(leader, random.chance(600) ? some : undefined);
				return;
			case 4:
				if (random.chance(350)) this.heal();
				return;
			case 5:
				if (random.chance(500)) this.restart(some);
				return;
			case 6:
			case 7:
				return this.late(random.below(6));
			case 8:
				if (some.running) this.ask(some, (raft, call) => raft.readHere(call));
				return;
			case 9:
				if (some.running) paused(some.raft);
				return;
			case 10:
				if (leader !== undefined && this.cluster.pending.size <= 3) this.ordeal();
				return;
			default:
				this.pass(random.below(160));
				return this.settle(40);
		}
	}

	private switchLeases(leader: Member): void {
		const { configuration } = leader.raft;
		const next = configurationOf(
			this.cluster.members.map(({ id }) => String(id)),
			configuration,
		);
		next.leaseMs = LEASE_MS - configuration.leaseMs;
		this.cluster.change(leader, this.nextCall++, next, configuration.index);
		this.cluster.work(leader);
	}

	/** A leader orders a member to stand for election. The order arrives much later, and nodes restart in between. */
	private ordeal(): void {
		const { cluster, random } = this;
		this.heal();
		this.pass(HEARTBEAT_MS);
		this.settle(60);
		const leader = this.cluster.leaders()[0];
		if (leader === undefined) return;
		const target =
			cluster.members[(leader.slot + 1 + random.below(cluster.members.length - 1)) % cluster.members.length];
		if (!target.running) return;
		this.kept = this.kept.slice(-10);
		this.order(leader, target);
		this.beats(13 + random.below(3), 20);
		if (random.chance(500)) this.isolate(leader, target);
		this.beats(random.below(4), 6);
		this.isolate(leader, random.chance(500) ? target : undefined);
		this.beats(random.below(4), 8);
		this.askLeaders();
		for (let i = random.below(3); i > 0; i--) this.restart(random.chance(500) ? target : leader);
		this.startAll();
		this.late(random.below(30));
		this.write();
	}

	/** Passes some heartbeats during which every order is held back and one datagram in `part` is lost. */
	private beats(count: number, part: number): void {
		const { cluster, random } = this;
		for (let i = 0; i < count; i++) {
			cluster.advance(HEARTBEAT_MS);
			cluster.settle(80, (packet) => {
				if (packet.kind === TIMEOUT_NOW || random.below(6) === 0) this.keep(packet);
				const isHeld = packet.kind === TIMEOUT_NOW || random.below(part) === 0;
				return !isHeld && !this.cut[packet.from][packet.to];
			});
		}
	}

	/** Delivers copies of datagrams that were sent long ago, most of them orders. */
	private late(count: number): void {
		const { cluster, kept, random } = this;
		for (let i = 0; i < count && kept.length > 0; i++) {
			const packet = kept[random.below(kept.length)];
			const isWeighty = [TIMEOUT_NOW, TRANSFER_VOTE_REQUEST, APPEND_REQUEST].includes(packet.kind);
			if (!isWeighty && random.chance(500)) continue;
			cluster.deliver({ ...packet, fields: [...packet.fields] });
			this.settle(random.below(12));
			if (random.below(4) === 0) this.write();
		}
		this.askLeaders();
	}

	private settle(count: number): void {
		const { cluster, random } = this;
		cluster.settle(count, (packet) => {
			if (random.below(packet.kind === TIMEOUT_NOW ? 2 : 8) === 0) this.keep(packet);
			const isLost = packet.kind === TIMEOUT_NOW && random.below(3) !== 0;
			return !isLost && !this.cut[packet.from][packet.to];
		});
	}

	private keep(packet: Packet): void {
		this.kept.push(packet);
		if (this.kept.length > KEPT) this.kept.splice(this.random.below(KEPT), 1);
	}

	private pass(milliseconds: number): void {
		this.cluster.nowMs += milliseconds;
		for (const member of this.cluster.members) if (this.random.below(5) > 0) this.cluster.tick(member);
	}

	private askLeaders(): void {
		for (const leader of this.cluster.leaders()) this.ask(leader, (raft, call) => raft.read(call));
	}

	private ask(member: Member, begin: (raft: Raft, call: number) => number): void {
		const before = this.doneIndex;
		this.begin(member, begin, (index) => {
			this.reads++;
			if (this.isAsking) this.leaseReads++;
			const isNew = index >= before && member.state.length >= before;
			assert.ok(isNew, `a read at node ${member.id} misses a completed write: ${index} < ${before}`);
		});
	}

	private order(leader: Member, target: Member): void {
		const slot = leader.raft.slots.find(target.id, target.incarnation);
		this.orders++;
		this.begin(leader, (raft, call) => transferLeadership(raft, slot, call), this.onWritten);
	}

	private begin(member: Member, begin: (raft: Raft, call: number) => number, onDone: (index: number) => void): void {
		this.cluster.call(member, this.nextCall++, begin, onDone);
		this.isAsking = true;
		this.cluster.work(member);
		this.isAsking = false;
	}

	private write(): void {
		for (const leader of this.cluster.leaders()) {
			const call = this.nextCall++;
			this.cluster.propose(leader, call, `w${call}`, this.onWritten);
			this.cluster.work(leader);
		}
		this.settle(30);
		this.askLeaders();
	}

	private readonly onWritten = (index: number): void => {
		this.doneIndex = Math.max(this.doneIndex, index);
		this.writes++;
	};

	/** @param except a node that can still exchange datagrams with the isolated one */
	private isolate(member: Member, except: Member | undefined): void {
		for (const other of this.cluster.members) {
			const isCut = other !== member && other !== except;
			this.cut[member.slot][other.slot] = isCut;
			this.cut[other.slot][member.slot] = isCut;
		}
	}

	private heal(): void {
		for (const row of this.cut) row.fill(false);
	}

	private restart(member: Member): void {
		if (member.running) {
			this.cluster.crash(member, this.random.chance(500));
			if (this.random.chance(200)) return;
		}
		this.cluster.start(member);
	}

	private startAll(): void {
		for (const member of this.cluster.members) if (!member.running) this.cluster.start(member);
	}
}
