import assert from "node:assert/strict";
import { type Command, PUT, REGISTER } from "../../../core/command.ts";
import { Configuration, ROLE_VOTER, ROLE_WITNESS } from "../../../core/configuration.ts";
import { statusName, UNFORMATTED } from "../../../core/journal/status.ts";
import { PROFILE_M } from "../../../core/limits.ts";
import { LEADER } from "../../../core/raft/data/role.ts";
import { DONE } from "../../../core/reasons.ts";
import { firstFingerprint, formatNode, joiningConfiguration } from "../../../core/replica/format.ts";
import {
	finishRecovery,
	holdsMore,
	prepareRecovery,
	RECOVERY_STEP,
	readSurvivor,
	type Survivor,
} from "../../../core/replica/recover.ts";
import { Replica } from "../../../core/replica/replica.ts";
import { portsWith } from "../../../sim/bench/node.ts";
import { MemoryFlash } from "../../../sim/flash/memory-flash.ts";
import { type SimulatedNode, World } from "../../../sim/world/world.ts";
import { encode, Machine } from "../store/machine.ts";
import { booted, followerOf, OPTIONS, serving } from "./asked-world.ts";

const SIZE = 1024 * 1024;
const NEW = { clusterHigh: 7, clusterLow: 9, id: 1, incarnation: 2 };

function blank(): MemoryFlash {
	return new MemoryFlash(SIZE, 4096);
}

/** The leader commits a command. @returns the index of its entry, which is the id of the new session */
function commit(world: World, leader: SimulatedNode, fields: Partial<Command>, key = "", value = ""): number {
	const bytes = encode(fields, key, value);
	const replica = leader.replica!;
	let reason = -1;
	replica.application = { answered: (_call, why) => (reason = why) };
	assert.ok(replica.propose(bytes, 0, bytes.length) >= 0);
	world.wake(leader, 0);
	assert.ok(world.runUntil(() => reason >= 0, world.nowMs + 10_000));
	assert.equal(reason, DONE);
	return replica.member!.raft.appliedIndex;
}

function registerSession(world: World, leader: SimulatedNode): number {
	return commit(world, leader, { operation: REGISTER, nonceHigh: 1, nonceLow: 2 });
}

function put(world: World, leader: SimulatedNode, session: number, sequence: number, key: string, value: string): void {
	commit(world, leader, { operation: PUT, session, sequence }, key, value);
}

/** Runs three members and writes. Returns the flash of a member that has everything and of one that was down. */
function lostCluster(): { full: MemoryFlash; behind: MemoryFlash; session: number; revision: number } {
	const world = booted(new World({ ...OPTIONS, seed: 3, nodes: 3, flashBytes: SIZE }));
	const leader = serving(world);
	const away = followerOf(world);
	const session = registerSession(world, leader);
	put(world, leader, session, 1, "colour", "blue");
	world.crash(away);
	put(world, leader, session, 2, "colour", "green");
	put(world, leader, session, 3, "shape", "round");
	const { revision } = leader.replica!.member!.store;
	world.crash(leader);
	return { full: imageOf(leader), behind: imageOf(away), session, revision };
}

function imageOf(node: SimulatedNode): MemoryFlash {
	const flash = blank();
	node.flash.powerOn();
	node.flash.read(0, flash.bytes, 0, SIZE);
	return flash;
}

function survivorOn(flash: MemoryFlash): Survivor {
	const found = readSurvivor(flash, PROFILE_M);
	return typeof found === "number" ? assert.fail(statusName(found)) : found;
}

function valueIn({ store }: Survivor, key: string): string | undefined {
	return new Machine(PROFILE_M, store).get(key);
}

describe("recovery by force: a new cluster from one member's flash", () => {
	it("finds which of two survivors holds more", () => {
		const { full, behind } = lostCluster();
		const [one, other] = [survivorOn(full), survivorOn(behind)];
		assert.equal(holdsMore(one, other), true);
		assert.equal(holdsMore(other, one), false);
		assert.equal(holdsMore(one, one), false);
		assert.equal(valueIn(one, "colour"), "green");
		assert.equal(valueIn(other, "colour"), "blue");
		assert.equal(valueIn(other, "shape"), undefined);
	});

	it("compares last terms before last indexes", () => {
		assert.equal(holdsMore({ lastTerm: 3, lastIndex: 5 }, { lastTerm: 2, lastIndex: 9 }), true);
		assert.equal(holdsMore({ lastTerm: 2, lastIndex: 9 }, { lastTerm: 3, lastIndex: 5 }), false);
	});

	it("keeps the whole log, raises the revision, drops sessions, and the new member leads alone", () => {
		const { full, revision, session } = lostCluster();
		const flash = full.copy();
		const survivor = survivorOn(flash);
		assert.equal(survivor.store.sessions.find(session)?.id, session);
		const lastIndex = survivor.lastIndex;
		const snapshotSectors = prepareRecovery(survivor, PROFILE_M, NEW, 0x0a000001, 7000);
		assert.equal(finishRecovery(flash, PROFILE_M, NEW, snapshotSectors), true);

		const found = survivorOn(flash.copy());
		assert.equal(valueIn(found, "colour"), "green");
		assert.equal(valueIn(found, "shape"), "round");
		assert.equal(found.store.revision, revision + RECOVERY_STEP);
		assert.equal(found.lastIndex, lastIndex + RECOVERY_STEP);
		assert.equal(found.store.sessions.count, 0);
		assert.deepEqual([...found.configuration.ids], [1, 0, 0, 0, 0, 0, 0]);
		assert.equal(found.configuration.incarnations[0], 2);
		assert.equal(found.configuration.addresses[0], 0x0a000001);
		assert.equal(found.configuration.index, found.lastIndex);
		assert.equal(found.first, firstFingerprint(found.configuration));

		let nowMs = 0;
		const ports = portsWith(flash, { clock: { milliseconds: () => nowMs }, entropy: { random32: () => 12345 } });
		const replica = new Replica(ports, PROFILE_M);
		for (; nowMs < 10_000 && replica.member!.raft.role !== LEADER; nowMs += 50) replica.turn();
		for (let turn = 0; turn < 20; turn++) replica.turn();
		const { raft } = replica.member!;
		assert.equal(raft.role, LEADER);
		assert.ok(raft.commitIndex > lastIndex + RECOVERY_STEP);
	});

	it("keeps the survivor's address if no other is given", () => {
		const { full } = lostCluster();
		const { configuration, journal } = survivorOn(full.copy());
		const slot = configuration.slotOf(journal.id);
		assert.equal(finishRecovery(full, PROFILE_M, NEW, prepareRecovery(survivorOn(full), PROFILE_M, NEW)), true);
		const found = survivorOn(full).configuration;
		assert.deepEqual([found.addresses[0], found.ports[0]], [configuration.addresses[slot], configuration.ports[slot]]);
	});

	it("leaves the survivor unchanged until the second step", () => {
		const { full } = lostCluster();
		const before = survivorOn(full.copy());
		const snapshotSectors = prepareRecovery(survivorOn(full), PROFILE_M, NEW);
		const after = survivorOn(full.copy());
		assert.equal(after.journal.clusterHigh, before.journal.clusterHigh);
		assert.equal(after.store.stateHash(), before.store.stateHash());
		assert.equal(finishRecovery(full, PROFILE_M, NEW, snapshotSectors), true);
	});

	it("keeps what the new member has promised since, when the second step runs again", () => {
		const { full } = lostCluster();
		const snapshotSectors = prepareRecovery(survivorOn(full), PROFILE_M, NEW);
		assert.equal(finishRecovery(full, PROFILE_M, NEW, snapshotSectors), true);
		survivorOn(full).journal.writeHardState(9, NEW.id, NEW.incarnation);
		assert.equal(finishRecovery(full, PROFILE_M, NEW, snapshotSectors), true);
		assert.equal(survivorOn(full).journal.term, 9);
	});

	it("writes nothing to a flash that lacks the result of the first step", () => {
		const { full } = lostCluster();
		const before = full.bytes.slice();
		assert.equal(
			finishRecovery(full, PROFILE_M, NEW, survivorOn(full.copy()).journal.superblock.snapshotSectors),
			false,
		);
		assert.deepEqual(full.bytes, before);
	});

	it("refuses a node that keeps no state as the survivor", () => {
		assert.equal(readSurvivor(blank(), PROFILE_M), UNFORMATTED);
		const joining = blank();
		formatNode(joining, PROFILE_M, NEW, joiningConfiguration(NEW));
		assert.equal(survivorOn(joining).keepsState, false);
		const witness = blank();
		const configuration = new Configuration(2);
		configuration.add(1, 2, ROLE_WITNESS, 1, 1);
		configuration.add(2, 1, ROLE_VOTER, 2, 2);
		formatNode(witness, PROFILE_M, NEW, configuration);
		assert.equal(survivorOn(witness).keepsState, false);
		assert.throws(() => prepareRecovery(survivorOn(witness), PROFILE_M, NEW), /no state/);
	});

	it("refuses to reuse the old cluster's id", () => {
		const survivor = survivorOn(lostCluster().full);
		const { clusterHigh, clusterLow } = survivor.journal;
		assert.throws(() => prepareRecovery(survivor, PROFILE_M, { ...NEW, clusterHigh, clusterLow }), /old cluster's id/);
	});
});
