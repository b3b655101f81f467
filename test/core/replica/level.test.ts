/**
 * Builds of two levels in one cluster of whole replicas. The leader asks all members before it raises the level. A node
 * that cannot read what the others write stops with a named error and leaves its flash unchanged.
 */
import assert from "node:assert/strict";
import { Configuration, ROLE_LEARNER } from "../../../core/configuration.ts";
import { ENTRY_CONFIGURATION } from "../../../core/entry.ts";
import { LEVEL_NOT_SPOKEN as LEVEL_STATUS, READY, statusName } from "../../../core/journal/status.ts";
import { PROFILE_S } from "../../../core/limits.ts";
import { APPEND_RESPONSE } from "../../../core/raft/data/messages.ts";
import { DONE, LEVEL_LOWERED, LEVEL_NOT_SPOKEN } from "../../../core/reasons.ts";
import { PeerRow } from "../../../core/replica/status/peer-row.ts";
import { ConfigurationCodec } from "../../../core/wire/configuration.ts";
import { DROP_CBOR, DROP_KIND } from "../../../core/wire/drops.ts";
import { PEER_ID, PEER_LEVEL } from "../../../core/wire/status.ts";
import { NEXT_BUILD, NEXT_ENTRY, NEXT_LEVEL } from "../../../sim/world/builds.ts";
import { PORT } from "../../../sim/world/world.ts";
import { readyJournal } from "../journal/ready.ts";
import { Cluster, SMALL } from "./level-cluster.ts";
import { entry, LoneFollower, noOp } from "./lone-follower.ts";

describe("levels of whole replicas", () => {
	it("are raised once all members are updated, one after the other, and are never lowered", () => {
		const cluster = new Cluster([]);
		assert.equal(cluster.raise(NEXT_LEVEL), LEVEL_NOT_SPOKEN);
		for (const id of [1, 2, 3]) {
			cluster.restart(cluster.node(id), NEXT_BUILD);
			cluster.world.run(cluster.world.nowMs + 3000);
			const reason = cluster.raise(NEXT_LEVEL);
			assert.equal(reason, id === 3 ? DONE : LEVEL_NOT_SPOKEN, `after node ${id}`);
		}
		assert.equal(cluster.raise(1), LEVEL_LOWERED);
		cluster.world.run(cluster.world.nowMs + 1000);
		for (const id of [1, 2, 3]) assert.equal(cluster.node(id).replica!.member!.raft.configuration.level, NEXT_LEVEL);
	});

	it("are shown by the leader for each member that reported them", () => {
		const cluster = new Cluster([1, 2, 3]);
		cluster.raise(NEXT_LEVEL + 1);
		// The followers' reports are still on their way.
		cluster.world.run(cluster.world.nowMs + 200);
		const { raft } = cluster.leader().replica!.member!;
		const row = new PeerRow();
		const levels = (): number[][] => {
			const found: number[][] = [];
			for (let slot = 0; slot < raft.configuration.count; slot++)
				if (row.fill(raft, slot)) found.push([row.fields[PEER_ID], row.fields[PEER_LEVEL]]);
			return found;
		};
		assert.deepEqual(
			levels(),
			[1, 2, 3].map((id) => [id, NEXT_LEVEL]),
		);
		assert.equal(cluster.raise(NEXT_LEVEL), DONE);
	});

	it("that a node does not speak stop it at start: its flash stays unchanged, and it answers only status requests", () => {
		const cluster = new Cluster([1, 2, 3]);
		assert.equal(cluster.raise(NEXT_LEVEL), DONE);
		const node = cluster.world.nodes.find((one) => one !== cluster.leader() && !one.joins)!;
		cluster.world.run(cluster.world.nowMs + 1000);
		cluster.world.crash(node);
		const before = node.flash.bytes.slice();
		node.build = { lowest: 1, highest: 1, entryLevels: [1, 1, 1] };
		cluster.world.boot(node);
		assert.equal(statusName(node.replica!.journalStatus), "LEVEL_NOT_SPOKEN");
		assert.equal(node.replica!.member, null);
		cluster.world.run(cluster.world.nowMs + 2000);
		assert.deepEqual(node.flash.bytes, before);
		// A newer build that can no longer read the level of the snapshot fails too.
		cluster.restart(node, { lowest: NEXT_LEVEL, highest: NEXT_LEVEL + 1, entryLevels: [1, 1, 1] });
		assert.equal(node.replica!.journalStatus, LEVEL_STATUS);
		assert.deepEqual(node.flash.bytes, before);
		cluster.restart(node, NEXT_BUILD);
		assert.equal(node.replica!.journalStatus, READY);
	});

	it("that a node does not speak stop it at start when only its snapshot shows them", () => {
		const cluster = new Cluster([1, 2, 3]);
		assert.equal(cluster.raise(NEXT_LEVEL), DONE);
		const leader = cluster.leader();
		cluster.fill();
		cluster.world.crash(leader);
		const journal = readyJournal(leader.flash, SMALL);
		let configurations = 0;
		journal.visitEntries((_index, bytes, at) => {
			if (bytes[at] === ENTRY_CONFIGURATION) configurations++;
		});
		assert.equal(configurations, 0);
		const statuses: string[] = [];
		for (const [lowest, highest] of [
			[1, NEXT_LEVEL - 1],
			[NEXT_LEVEL + 1, NEXT_LEVEL + 2],
			[NEXT_LEVEL, NEXT_LEVEL + 1],
		]) {
			cluster.restart(leader, { lowest, highest, entryLevels: [1, 1, 1] });
			statuses.push(statusName(leader.replica!.journalStatus));
		}
		assert.deepEqual(statuses, ["LEVEL_NOT_SPOKEN", "LEVEL_NOT_SPOKEN", "READY"]);
	});

	it("keep a board with an older build from becoming a voter, with a named reason", () => {
		const cluster = new Cluster([1, 2, 3]);
		assert.equal(cluster.raise(NEXT_LEVEL), DONE);
		cluster.fill();
		const board = cluster.node(4);
		cluster.world.boot(board);
		const add = (role: number) => cluster.change((next) => next.set(3, 4, 1, role, board.address, PORT, 0));
		// The board must report its levels before the snapshot stops it, so at first only short datagrams reach it.
		cluster.world.links.narrowTo(cluster.leader().address, board.address, 100);
		assert.equal(add(ROLE_LEARNER), DONE);
		cluster.world.run(cluster.world.nowMs + 1000);
		cluster.world.links.widen(cluster.leader().address, board.address);
		assert.throws(
			() => cluster.world.run(cluster.world.nowMs + 3000),
			/a snapshot is of a level that this build does not speak/,
		);
		cluster.world.crash(board);
		assert.equal(add(1), LEVEL_NOT_SPOKEN);
		// The snapshot is in its slot, but without a header: the board is still blank.
		cluster.world.boot(board);
		assert.equal(board.replica!.member!.raft.isBlank, true);
		assert.equal(board.replica!.member!.journal.lastIndex, 0);
		cluster.restart(board, NEXT_BUILD);
		cluster.world.run(cluster.world.nowMs + 5000);
		let reason = add(1);
		for (let tries = 0; reason !== DONE && tries < 20; tries++) {
			cluster.world.run(cluster.world.nowMs + 1000);
			reason = add(1);
		}
		assert.equal(reason, DONE);
	});
});

describe("a node whose build is too old", () => {
	const follower = () => new LoneFollower(PROFILE_S, 256 * 1024);
	const unknown: [string, Uint8Array, RegExp][] = [
		["a type of entry", entry(NEXT_ENTRY, 1, new Uint8Array(8)), /a committed entry of an unknown type/],
		["a command", entry(1, 1, Uint8Array.of(0x83, 6, 1, 2)), /a committed command is not understood/],
	];
	for (const [what, bytes, name] of unknown)
		it(`stops with a named error at ${what} that it does not know, once that is committed and not before`, () => {
			const lone = follower();
			lone.sendAppend(2, 1, [0, 0], 1, [noOp(1), bytes]);
			lone.replica.turn();
			assert.equal(lone.member.raft.appliedIndex, 1);
			assert.ok(lone.answers.some((answer) => answer.kind === APPEND_RESPONSE && answer.fields[4] === 2));
			lone.sendAppend(2, 1, [2, 1], 2, []);
			assert.throws(() => lone.replica.turn(), name);
			// The node does not skip the entry after a restart either.
			lone.boot();
			lone.sendAppend(2, 1, [2, 1], 2, []);
			assert.throws(() => lone.replica.turn(), name);
		});

	it("stops before it writes a configuration of a higher level", () => {
		const lone = follower();
		const next = new Configuration(PROFILE_S.members);
		next.copyFrom(lone.configuration);
		next.level = NEXT_LEVEL;
		next.index = 2;
		const bytes = new Uint8Array(300);
		const end = new ConfigurationCodec().write(bytes, 0, bytes.length, next);
		lone.sendAppend(2, 1, [0, 0], 0, [noOp(1), entry(ENTRY_CONFIGURATION, 1, bytes.slice(0, end))]);
		assert.throws(() => lone.replica.turn(), /a configuration is of a level that this build does not speak/);
		const journal = readyJournal(lone.flash.copy(), PROFILE_S);
		assert.deepEqual([journal.lastIndex, journal.term], [0, 0]);
	});

	it("drops a datagram of an unknown kind, counts it by its reason, and does not answer", () => {
		const lone = follower();
		const before = [lone.answers.length, lone.member.raft.term];
		lone.sendBody(2, [0x84, 0x18, 24, 8, 0x18, 45, 1]);
		lone.replica.turn();
		assert.deepEqual([lone.answers.length, lone.member.raft.term], before);
		assert.equal(lone.replica.frame.drops[-DROP_KIND], 1);
		assert.equal(lone.replica.frame.drops[-DROP_CBOR], 0);
	});
});
