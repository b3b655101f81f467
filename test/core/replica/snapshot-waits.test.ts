import assert from "node:assert/strict";
import { ENTRY_HEADER_BYTES, ENTRY_WITHHELD, entryLength } from "../../../core/entry.ts";
import { RECORD_WASTE_BYTES } from "../../../core/journal/medium/layout.ts";
import { PROFILE_S } from "../../../core/limits.ts";
import { APPEND_FULL, APPEND_RESPONSE, APPEND_RESPONSE_STATUS } from "../../../core/raft/data/messages.ts";
import { RECORD_BYTES } from "../../../core/raft/data/proposals.ts";
import { entry, LoneFollower, noOp, put, register } from "./lone-follower.ts";

const LIMITS = { ...PROFILE_S, snapshotEvery: 100_000 };
const FLASH_BYTES = 256 * 1024;
const HEARTBEAT_MS = 150;

function entryAt(index: number): Uint8Array {
	if (index === 1) return noOp(1);
	return index === 2 ? register(1) : put(1, 2, index - 2, `key${index % 20}`, "x".repeat(200));
}

/**
 * The leader, member 2, sends the entry at `index` and has committed all entries before it. @returns true if the
 * follower took it
 */
function isTaken(follower: LoneFollower, index: number): boolean {
	assert.ok(entryLength(entryAt(index), 0) + ENTRY_HEADER_BYTES < 400);
	follower.answers.length = 0;
	follower.append(2, 1, [index - 1, index === 1 ? 0 : 1], index - 1, [entryAt(index)]);
	follower.settle();
	const answer = follower.answers.find(({ kind }) => kind === APPEND_RESPONSE);
	assert.ok(answer !== undefined);
	return answer.fields[APPEND_RESPONSE_STATUS] !== APPEND_FULL;
}

describe("entries that a follower refuses", () => {
	it("use up no room in the log, however often they arrive", () => {
		const follower = new LoneFollower(LIMITS, FLASH_BYTES);
		let index = 1;
		while (index <= 10) assert.ok(isTaken(follower, index++));
		const room = follower.member.raft.storageBytes;
		const withheld = Array.from({ length: 100 }, () => entry(ENTRY_WITHHELD, 1, new Uint8Array(0)));
		for (let i = 0; i < 1000; i++) follower.append(2, 1, [index - 1, 1], index - 1, withheld);
		follower.settle();
		assert.equal(follower.member.raft.storageBytes, room);
		assert.ok(isTaken(follower, index));
	});
});

describe("a log that is nearly full", () => {
	// Each term begins a record. The node once counted only the bytes of the entries, and stopped when it wrote them.
	it("takes no append of many terms whose records do not fit", () => {
		assert.ok(RECORD_BYTES >= RECORD_WASTE_BYTES);
		const follower = new LoneFollower(LIMITS, FLASH_BYTES);
		let index = 1;
		// Nothing is committed, so no snapshot can free the log.
		for (; follower.member.raft.storageBytes > 600; index++) {
			follower.append(2, 1, [index - 1, index === 1 ? 0 : 1], 0, [entryAt(index)]);
			follower.settle();
		}
		const old = Array.from({ length: 20 }, (_, i) => noOp(i + 2));
		follower.append(2, 30, [index - 1, 1], 0, old);
		assert.equal(follower.member.raft.log.lastIndex, index - 1);
		follower.append(2, 30, [index - 1, 1], 0, old.slice(0, 2));
		assert.equal(follower.member.raft.log.lastIndex, index + 1);
	});
});

describe("a snapshot that waits for an incoming one", () => {
	it("is taken when the incoming one stops, even if the log is full and nothing is written", () => {
		const follower = new LoneFollower(LIMITS, FLASH_BYTES);
		let index = 1;
		while (index <= 10) assert.ok(isTaken(follower, index++));
		// The leader begins to send a snapshot. Then it finds that the follower has the beginning of its log after all.
		const chunk = new Uint8Array(200).fill(1);
		follower.sendChunk(2, 1, [5000, 1, 4000, 0x1234], 0, chunk);
		follower.settle();
		assert.equal(follower.member.raft.incoming.offset, chunk.length);
		while (isTaken(follower, index)) index++;
		assert.equal(follower.member.raft.snapshot.index, 0);
		let tries = 0;
		while (!isTaken(follower, index)) {
			follower.nowMs += HEARTBEAT_MS;
			assert.ok(++tries < 100, "a full log is never freed");
		}
		assert.ok(follower.member.raft.snapshot.index > 0);
	});
});
