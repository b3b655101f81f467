/**
 * Paths through membership, quiescence and reads that whole clusters seldom or never take. Each test shows that a path
 * can be taken.
 */
import assert from "node:assert/strict";
import { NO_ROOM } from "../../../core/bytes.ts";
import { type Configuration, NOBODY, ROLE_NONE, ROLE_VOTER } from "../../../core/configuration.ts";
import { ENTRY_COMMAND, ENTRY_CONFIGURATION } from "../../../core/entry.ts";
import {
	APPEND_REQUEST,
	APPEND_RESPONSE,
	INDEX_MAX,
	QUIET_REQUEST,
	QUIET_RESPONSE,
	READ_INDEX_REQUEST,
	READ_INDEX_RESPONSE,
	VOTE_REQUEST,
} from "../../../core/raft/data/messages.ts";
import { PeerSlots } from "../../../core/raft/data/peer-slots.ts";
import { LEADER } from "../../../core/raft/data/role.ts";
import { changeConfiguration } from "../../../core/raft/rules/change.ts";
import { admitUnknownPeer } from "../../../core/raft/rules/peers.ts";
import { BAD_CONFIGURATION, DONE, LOG_FULL } from "../../../core/reasons.ts";
import { configurationOf } from "./configurations.ts";
import { ENCODING } from "./encoding.ts";
import { entryOf } from "./forged.ts";
import { hearVoters } from "./heard.ts";
import type { Member } from "./member.ts";
import { led, type World } from "./world.ts";

function encoded(configuration: Configuration, index: number): Uint8Array {
	const bytes = new Uint8Array(200);
	configuration.index = index;
	const end = ENCODING.write(bytes, 0, bytes.length, configuration);
	assert.notEqual(end, NO_ROOM);
	return bytes.slice(0, end);
}

/** @returns the leader's answer to the request for these members */
function asked({ raft }: Member, next: Configuration): number {
	return changeConfiguration(raft, next, raft.configuration.index, 77);
}

describe("a follower that receives a configuration", () => {
	it("takes no entry of a message whose configuration is malformed, unsound or of another index", () => {
		const world = led();
		const { raft } = world.member(2);
		const unsound = configurationOf(["1", "2"], raft.configuration);
		unsound.electionMsMin = 20;
		const wrong = [
			Uint8Array.of(1, 2, 3),
			encoded(configurationOf(["1", "2"], raft.configuration), 9),
			encoded(unsound, 2),
		];
		for (const payload of wrong) {
			world.packet(APPEND_REQUEST, 1, 2, [1, 1, 1, 1, 9], entryOf(1, payload, ENTRY_CONFIGURATION));
			assert.deepEqual([raft.log.lastIndex, raft.configuration.index], [1, 0]);
			assert.deepEqual(world.cluster.network, []);
		}
		const right = encoded(configurationOf(["1", "2"], raft.configuration), 2);
		world.packet(APPEND_REQUEST, 1, 2, [1, 1, 1, 1, 9], entryOf(1, right, ENTRY_CONFIGURATION));
		assert.deepEqual([raft.log.lastIndex, raft.configuration.index], [2, 2]);
		assert.equal(world.cluster.network[0].kind, APPEND_RESPONSE);
		assert.equal(raft.commitIndex, 1, "the configuration is in force but not committed");
	});

	it("does not use the configuration of an append for which it has no room", () => {
		const world = led();
		const { raft } = world.member(2);
		const payload = encoded(configurationOf(["1", "2"], raft.configuration), 2);
		world.packet(APPEND_REQUEST, 1, 2, [1, 1, 1, 1, 9], entryOf(1, payload, ENTRY_CONFIGURATION));
		assert.equal(raft.configuration.index, 2);
		raft.storageBytes = 0;
		const later = encoded(configurationOf(["1", "2", "3"], raft.configuration), 3);
		world.packet(APPEND_REQUEST, 1, 2, [1, 2, 1, 1, 9], entryOf(1, later, ENTRY_CONFIGURATION));
		assert.deepEqual([raft.log.lastIndex, raft.configuration.index], [2, 2]);
	});
});

describe("a leader that is asked to change the members", () => {
	it("refuses an invalid configuration", () => {
		const world = led();
		const leader = world.member(1);
		const { configuration } = leader.raft;
		const withoutRole = configurationOf(["1", "2", "3", "~4"], configuration);
		withoutRole.roles[3] = ROLE_NONE;
		const joint = configurationOf(["1", "2"], configuration);
		joint.outgoingRoles[0] = ROLE_VOTER;
		for (const next of [withoutRole, joint]) assert.equal(asked(leader, next), BAD_CONFIGURATION);
		assert.equal(leader.raft.log.lastIndex, 1);
	});

	it("refuses without room on flash or in RAM, and changes nothing", () => {
		const world = led();
		const leader = world.member(1);
		const { log } = leader.raft;
		const quieter = configurationOf(["1", "2", "3"], leader.raft.configuration);
		quieter.quietAfterMs = 1000;
		leader.raft.storageBytes = 20;
		assert.equal(asked(leader, quieter), LOG_FULL);
		leader.raft.storageBytes = Infinity;
		// No write completes, so no entry may leave RAM.
		leader.holdWrites = true;
		for (const length of [300, 1]) while (log.propose(ENTRY_COMMAND, 1, new Uint8Array(length), 0, length, 1, 0));
		const { lastIndex } = log;
		assert.equal(asked(leader, quieter), LOG_FULL);
		// The leader first asks the voters, and answers the call when they have answered.
		assert.equal(asked(leader, configurationOf(["1", "2"], leader.raft.configuration)), DONE);
		hearVoters(leader.raft);
		assert.ok(leader.raft.takeCompletion());
		assert.deepEqual([leader.raft.completions.call, leader.raft.completions.reason], [77, LOG_FULL]);
		assert.deepEqual([log.lastIndex, leader.raft.configuration.index], [lastIndex, 0]);
	});
});

describe("peer slots", () => {
	it("are limited in number", () => {
		const slots = new PeerSlots(2);
		assert.deepEqual([slots.assign(1, 1), slots.assign(2, 1), slots.assign(3, 1)], [0, 1, NOBODY]);
	});

	it("keep the vote spent when its unknown candidate loses its slot to another unknown peer", () => {
		const world = led();
		const { raft } = world.member(2);
		raft.setTime(world.cluster.nowMs + 5000);
		const first = admitUnknownPeer(raft, VOTE_REQUEST, 8, 1);
		world.cluster.nowMs += 5000;
		raft.votedFor = first;
		assert.equal(admitUnknownPeer(raft, VOTE_REQUEST, 9, 1), first);
		assert.equal(raft.votedFor, raft.self);
		assert.equal(
			admitUnknownPeer(raft, READ_INDEX_REQUEST, 7, 1),
			NOBODY,
			"a read-index request does not earn an unknown peer a slot",
		);
	});
});

describe("reads at a follower", () => {
	it("continue when the tokens wrap around to 0", () => {
		const world = led();
		const { raft } = world.member(2);
		(raft.followerReads as unknown as { token: number }).token = INDEX_MAX;
		assert.equal(
			world.cluster.call(world.member(2), 5, () => raft.readHere(5)),
			DONE,
		);
		world.cluster.work(world.member(2));
		const [question] = world.cluster.network;
		assert.deepEqual([question.kind, question.fields[2]], [READ_INDEX_REQUEST, 0]);
		const answers = world.settle().filter(({ kind }) => kind === READ_INDEX_RESPONSE);
		assert.deepEqual(
			answers.map(({ fields }) => fields[2]),
			[0],
		);
		assert.equal(world.answers.length, 1);
	});
});

describe("quiescence", () => {
	const numbers = { quietAfterMs: 300 };

	/** A cluster in which all nodes are quiescent. */
	function resting(): World {
		const world = led(3, numbers);
		for (let i = 0; i < 20; i++) world.heartbeat(1);
		assert.ok(world.cluster.members.every(({ raft }) => raft.isQuiesced));
		return world;
	}

	it("begins once, however often its datagrams arrive", () => {
		const world = resting();
		const [leader, follower] = [world.member(1).raft, world.member(2).raft];
		const { answeredRound } = follower;
		world.packet(QUIET_REQUEST, 1, 2, [1, follower.log.lastIndex, answeredRound]);
		assert.ok(follower.isQuiesced);
		assert.equal(world.settle()[0].kind, QUIET_RESPONSE);
		assert.ok(leader.isQuiesced);
		assert.equal(leader.role, LEADER);
	});

	it("is refused by a follower that waits for a read index", () => {
		const world = led(3, numbers);
		const { raft } = world.member(2);
		assert.equal(
			world.cluster.call(world.member(2), 5, () => raft.readHere(5)),
			DONE,
		);
		world.packet(QUIET_REQUEST, 1, 2, [1, 1, raft.answeredRound]);
		assert.ok(!raft.isQuiesced);
	});
});
