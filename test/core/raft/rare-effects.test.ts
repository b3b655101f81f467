/**
 * Paths through the outbox, timers and snapshots that whole clusters seldom or never take. Each test shows that a path
 * can be taken.
 */
import assert from "node:assert/strict";
import { Configuration, ROLE_VOTER } from "../../../core/configuration.ts";
import { ENTRY_CONFIGURATION, ENTRY_NO_OP } from "../../../core/entry.ts";
import { PROFILE_S } from "../../../core/limits.ts";
import {
	APPEND_LAST_INDEX,
	APPEND_PREVIOUS_INDEX,
	APPEND_REQUEST,
	APPEND_ROUND,
	SNAPSHOT_REQUEST,
} from "../../../core/raft/data/messages.ts";
import { Outbox } from "../../../core/raft/data/outbox.ts";
import { LEADER } from "../../../core/raft/data/role.ts";
import type { Raft } from "../../../core/raft/raft.ts";
import { ENCODING } from "./encoding.ts";
import { entryOf, loneRaft, messageFrom } from "./forged.ts";

function voters(count: number, numbers: Partial<Configuration> = {}): Configuration {
	const configuration = new Configuration(PROFILE_S.members);
	for (let id = 1; id <= count; id++) configuration.add(id, 1, ROLE_VOTER, 0, 0);
	return Object.assign(configuration, numbers);
}

function started(id: number, configuration: Configuration): Raft {
	const raft = loneRaft(id, configuration, 7);
	raft.start(0);
	return raft;
}

/** Takes the write that is due, and reports it as durable. */
function write(raft: Raft): void {
	assert.ok(raft.persistence.take(raft.term, raft.votedFor, raft.log));
	raft.persisted(raft.write.sequence, raft.write.lastTerm, raft.write.lastIndex);
}

describe("an outbox", () => {
	it("keeps appends apart that differ only in their receivers", () => {
		const outbox = new Outbox(4, 2);
		const slots = [0, 1, 2, 3].map((receiver) => {
			const row = outbox.open(APPEND_REQUEST, receiver, 3, 0);
			outbox.fields[row + APPEND_PREVIOUS_INDEX] = 6;
			outbox.fields[row + APPEND_ROUND] = receiver === 3 ? 10 : 9;
			outbox.fields[row + APPEND_LAST_INDEX] = receiver === 2 ? 8 : 7;
			return outbox.slot;
		});
		const isSame = slots.map((slot) => outbox.isSameAppend(slots[0], slot));
		assert.deepEqual(isSame, [true, true, false, false]);
	});
});

describe("a leader's timers", () => {
	it("expire in order of their time", () => {
		const raft = started(1, voters(1, { heartbeatMs: 500, electionMsMin: 2100, electionMsMax: 2700 }));
		raft.tick(raft.nextDeadlineMs());
		write(raft);
		assert.equal(raft.role, LEADER);
		const start = raft.nowMs;
		const heard: number[] = [];
		for (let fired = 0; fired < 6; fired++) {
			heard.push(raft.nextDeadlineMs() - start);
			raft.tick(raft.nextDeadlineMs());
		}
		assert.deepEqual(heard, [500, 1000, 1500, 2000, 2100, 2500]);
		assert.equal(raft.role, LEADER);
	});
});

describe("a snapshot that is stored while the log catches up", () => {
	it("keeps a configuration in force that the log holds after the snapshot", () => {
		const raft = started(2, voters(3));
		raft.receive(messageFrom(0, SNAPSHOT_REQUEST, [1, 1, 2, 1, 5, 0xabc, 0], [1, 2, 3, 4, 5]));
		assert.ok(raft.incoming.chunkPending);
		const later = voters(2);
		later.index = 3;
		const bytes = new Uint8Array(200);
		const payload = [...bytes.slice(0, ENCODING.write(bytes, 0, bytes.length, later))];
		const entries = [
			...entryOf(1, [], ENTRY_NO_OP),
			...entryOf(1, [], ENTRY_NO_OP),
			...entryOf(1, payload, ENTRY_CONFIGURATION),
		];
		raft.receive(messageFrom(0, APPEND_REQUEST, [1, 0, 0, 0, 2], entries));
		write(raft);
		assert.deepEqual([raft.log.lastIndex, raft.configuration.index, raft.commitIndex], [3, 3, 0]);
		raft.snapshotInstalled(voters(3));
		assert.deepEqual([raft.commitIndex, raft.appliedIndex, raft.log.lastIndex], [2, 2, 3]);
		assert.deepEqual([raft.configuration.index, raft.configuration.voters()], [3, 2]);
	});
});
