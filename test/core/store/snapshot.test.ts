import assert from "node:assert/strict";
import { decodeSequence } from "cbor2";
import * as fc from "fast-check";
import { crc32c } from "../../../core/bytes.ts";
import { limitsFingerprint, PROFILE_M } from "../../../core/limits.ts";
import { DONE } from "../../../core/reasons.ts";
import { HEADER_BYTES_MAX } from "../../../core/replica/snapshot/head.ts";
import { SnapshotReader } from "../../../core/replica/snapshot/reader.ts";
import { SnapshotWriter } from "../../../core/replica/snapshot/writer.ts";
import { cases } from "../../cases.ts";
import { bytesOf, Machine, readAll, SMALL } from "./machine.ts";

const CONFIGURATION = bytesOf("who is in");

/** Two machines at one index with the same logical state, which they reached in different ways. */
function filled(): Machine {
	const machine = new Machine();
	const a = machine.register(0xffffffff, 1).session;
	const b = machine.register(2, 0xfffffffe).session;
	let sequence = 0;
	for (let i = 0; i < 60; i++) {
		machine.put(a, ++sequence, `key ${(i * 7) % 10}`, "x".repeat(50 + ((i * 13) % 60)));
		if (i % 4 === 0) machine.delete(a, ++sequence, `key ${i % 10}`);
	}
	machine.compareAndPut(b, 1, 77, "key 1", "conflict");
	return machine;
}

describe("core/store/snapshot", () => {
	it("is a CBOR sequence that another library reads", () => {
		const machine = new Machine();
		const { session } = machine.register(5, 6);
		machine.put(session, 1, "b", "two");
		machine.put(session, 2, "a", "one");
		const items = [...decodeSequence(machine.snapshot(9, CONFIGURATION))] as unknown[][];
		assert.deepEqual(items[0].slice(0, 11), [3, 3, 9, 2, 0, 1, 0, 2, 2, limitsFingerprint(SMALL), 0]);
		assert.deepEqual(Uint8Array.from(items[0][11] as Uint8Array), CONFIGURATION);
		const { request } = machine.store.sessions.table[0];
		assert.deepEqual(items[1], [1, 5, 6, 2, request, 3, DONE, 2, 2, 2, 1]);
		assert.deepEqual(items[2].slice(0, 5), [1, 0, 0, 0, 0], "before revision 1 there was no such key");
		assert.equal(new TextDecoder().decode(items[2][5] as Uint8Array), "b");
		assert.deepEqual(items[4].slice(0, 4), [2, 2, 1, 0]);
		assert.equal(new TextDecoder().decode(items[4][4] as Uint8Array), "a");
		assert.equal(new TextDecoder().decode(items[5][5] as Uint8Array), "two");
		assert.equal(items.length, 6);
	});

	it("has the same bytes, however it is sliced", () => {
		const machine = filled();
		const item = HEADER_BYTES_MAX;
		const whole = machine.snapshot(4, CONFIGURATION, 10000);
		for (const slice of [item, item + 1, 700, 1024]) assert.deepEqual(machine.snapshot(4, CONFIGURATION, slice), whole);
		const writer = new SnapshotWriter(machine.store, SMALL);
		writer.begin(4, CONFIGURATION, 0, CONFIGURATION.length);
		const target = new Uint8Array(10000);
		assert.equal(writer.next(target, 0, target.length), whole.length);
		assert.equal(writer.hash, crc32c(0, whole, 0, whole.length));
		assert.equal(writer.position, whole.length);
		assert.ok(writer.done);
		assert.equal(writer.next(target, 0, target.length), 0);
	});

	it("restores the original store, read in windows of any size", () => {
		const machine = filled();
		const stream = machine.snapshot(4, CONFIGURATION);
		for (const window of [HEADER_BYTES_MAX, 800, 5000]) {
			const other = new Machine();
			other.register(9, 9); // the earlier content must be gone afterwards
			for (let sequence = 1; sequence < 200; sequence++) other.put(1, sequence, "old", "value");
			other.store.stateHash(); // a hash that was computed before must not hide the restored content
			const reader = other.restore(stream, window);
			assert.ok(reader !== undefined);
			assert.equal(reader.hash, crc32c(0, stream, 0, stream.length));
			assert.deepEqual([reader.index, reader.term], [machine.store.appliedIndex, 4]);
			assert.deepEqual(reader.configuration.slice(0, reader.configurationLength), CONFIGURATION);
			assert.equal(other.store.stateHash(), machine.store.stateHash());
			assert.equal(other.store.revision, machine.store.revision);
			assert.equal(other.store.appliedIndex, machine.store.appliedIndex);
			assert.deepEqual(other.snapshot(4, CONFIGURATION), stream);
			assert.equal(other.get("old"), undefined);
		}
	});

	it("can be taken of an empty store, with which a node is formatted", () => {
		const stream = new Machine().snapshot(0, CONFIGURATION);
		assert.equal(stream.length, 1 + 9 + 5 + 1 + 1 + CONFIGURATION.length);
		const other = filled();
		assert.ok(other.restore(stream) !== undefined);
		assert.equal(other.store.stateHash(), new Machine().store.stateHash());
		assert.equal(other.register(1, 1).session, 1);
	});

	it("refuses every truncated or extended stream, and leaves the store unchanged", () => {
		const stream = filled().snapshot();
		const machine = new Machine();
		machine.register(1, 1);
		machine.put(1, 1, "mine", "value");
		const hash = machine.store.stateHash();
		for (let length = 0; length < stream.length; length++) {
			assert.equal(machine.restore(stream.subarray(0, length), 700 + (length % 300)), undefined);
			assert.equal(machine.store.stateHash(), hash);
		}
		const longer = new Uint8Array(stream.length + 1);
		longer.set(stream);
		for (const window of [700, 5000]) assert.equal(machine.restore(longer, window), undefined);
		assert.equal(machine.get("mine"), "value");
	});

	it("detects every flipped bit, at the latest by the hash, and never throws", () => {
		const stream = filled().snapshot();
		const name = crc32c(0, stream, 0, stream.length);
		const machine = new Machine();
		const reader = new SnapshotReader(machine.store, SMALL);
		let verified = 0;
		for (let bit = 0; bit < stream.length * 8; bit++) {
			stream[bit >> 3] ^= 1 << (bit & 7);
			if (readAll(reader, stream, 5000, false)) {
				assert.notEqual(reader.hash, name);
				verified++;
			}
			stream[bit >> 3] ^= 1 << (bit & 7);
		}
		assert.ok(verified > 0, "only the hash detects a flipped bit in a value");
		assert.equal(machine.store.stateHash(), new Machine().store.stateHash());
	});

	it("accepts or refuses random bytes, and never throws", async () => {
		const machine = new Machine();
		const valid = filled().snapshot();
		const reader = new SnapshotReader(machine.store, SMALL);
		const noise = fc.tuple(fc.nat(valid.length - 1), fc.uint8Array({ maxLength: 40 }));
		await fc.assert(
			fc.property(noise, fc.boolean(), ([at, bytes], load) => {
				const stream = valid.slice();
				stream.set(bytes.subarray(0, stream.length - at), at);
				if (!readAll(reader, stream, 5000, false)) return;
				if (load) {
					assert.ok(machine.restore(stream) !== undefined);
					assert.deepEqual(
						machine.snapshot(reader.term, reader.configuration.slice(0, reader.configurationLength)),
						stream,
					);
				}
			}),
			{ numRuns: cases(2000) },
		);
	});

	it("empties the store when a verified stream fails while it is loaded", () => {
		const machine = new Machine();
		machine.register(1, 1);
		const stream = filled().snapshot();
		const reader = new SnapshotReader(machine.store, SMALL);
		assert.ok(readAll(reader, stream, 5000, false));
		stream[stream.length - 1 - 60] ^= 0xff;
		stream.fill(0xff, stream.length - 10);
		const cut = stream.subarray(0, stream.length - 3);
		assert.equal(readAll(reader, cut, 5000, true), false);
		assert.equal(machine.store.stateHash(), new Machine().store.stateHash());
		assert.equal(machine.store.appliedIndex, 0);
	});

	it("refuses a stream that exceeds the node's limits", () => {
		const machine = new Machine({ ...SMALL, keys: 3, sessions: 3 });
		const stream = filled().snapshot();
		assert.equal(machine.restore(stream), undefined);
		assert.ok(new Machine({ ...SMALL, logEntries: 2 * SMALL.logEntries }).restore(stream) !== undefined);
		// Larger limits are refused too: the next command could then have another result than on other nodes.
		assert.equal(new Machine({ ...PROFILE_M }).restore(stream), undefined);
		assert.equal(new Machine({ ...SMALL, valueBytes: 10 }).restore(stream), undefined);
		assert.equal(new Machine({ ...SMALL, keyBytes: 4 }).restore(stream), undefined);
		assert.equal(new Machine({ ...SMALL, sessions: 1 }).restore(stream), undefined);
		assert.equal(new Machine({ ...SMALL, liveBytes: 512 }).restore(stream), undefined);
	});

	it("refuses items that contradict the header or each other", () => {
		const build = () => {
			const machine = new Machine();
			machine.register(1, 1);
			machine.register(1, 2);
			machine.put(1, 1, "a", "one");
			machine.put(1, 2, "b", "two");
			return machine;
		};
		const spoil: [string, (machine: Machine) => void][] = [
			["used after the snapshot", ({ store }) => (store.sessions.table[0].lastIndex = 99)],
			["used before it was opened", ({ store }) => (store.sessions.table[1].lastIndex = 1)],
			["two sessions with the same id", ({ store }) => (store.sessions.table[1].id = 1)],
			["a session with id 0", ({ store }) => (store.sessions.table[0].id = 0)],
			["two keys alike", ({ store }) => (store.keys.bytes[store.keys.keyOffset(store.keys.sorted[1])] = 0x61)],
			["keys out of order", ({ store }) => (store.keys.bytes[store.keys.keyOffset(store.keys.sorted[0])] = 0x63)],
			["changed after the snapshot", ({ store }) => (store.keys.modRevisions[store.keys.sorted[0]] = 3)],
			["changed before it was created", ({ store }) => (store.keys.createRevisions[store.keys.sorted[0]] = 2)],
			["created by revision 0", ({ store }) => (store.keys.createRevisions[store.keys.sorted[0]] = 0)],
			["a key without a version", ({ store }) => (store.keys.versions[store.keys.sorted[0]] = 0)],
			["more revisions than entries", ({ store }) => (store.revision = 5)],
		];
		assert.ok(new Machine().restore(build().snapshot()) !== undefined);
		for (const [what, change] of spoil) {
			const machine = build();
			change(machine);
			assert.equal(new Machine().restore(machine.snapshot()), undefined, what);
		}
	});

	it("stops when a command is applied that changes it", () => {
		const target = new Uint8Array(HEADER_BYTES_MAX);
		// The first slice holds only the head, the other one holds all sessions and leases too.
		for (const size of [60, HEADER_BYTES_MAX]) {
			const machine = filled();
			const writer = new SnapshotWriter(machine.store, SMALL);
			writer.begin(4, CONFIGURATION, 0, CONFIGURATION.length);
			writer.next(target, 0, size);
			assert.equal(writer.done, false);
			if (size === 60) machine.register(3, 3);
			else for (let i = 0; i < 2 * SMALL.historyEvents; i++) machine.put(1, 1000 + i, "key 3", "y");
			assert.throws(() => writer.next(target, 0, HEADER_BYTES_MAX), /changes the snapshot/);
		}
		const machine = filled();
		const small = new SnapshotWriter(machine.store, SMALL);
		small.begin(4, CONFIGURATION, 0, CONFIGURATION.length);
		assert.throws(() => small.next(target, 0, 10), /too small/);
	});
});
