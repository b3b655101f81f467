/** Leases in the store: their bounds, and the remaining time that the leader notes. */
import assert from "node:assert/strict";
import { CHECKPOINT, EXPIRE, GRANT } from "../../../core/command.ts";
import { BAD_REQUEST, DONE } from "../../../core/reasons.ts";
import { encode, Machine } from "./machine.ts";

describe("leases of the store", () => {
	let machine: Machine;
	let sequence = 0;

	beforeEach(() => {
		machine = new Machine();
		machine.register(1, 1);
		sequence = 0;
	});

	const grant = (seconds: number) =>
		machine.apply(encode({ operation: GRANT, session: 1, sequence: ++sequence, number: seconds }));
	const checkpoint = (lease: number, seconds: number) =>
		machine.apply(encode({ operation: CHECKPOINT, session: lease, sequence: seconds }));

	it("are refused if their time does not fit the store, so that a snapshot can always be read", () => {
		for (const seconds of [0, 2 ** 32, 2 ** 32 + 5]) {
			assert.equal(grant(seconds).reason, BAD_REQUEST, `${seconds} s`);
			assert.equal(machine.store.leases.count, 0);
			machine.copy();
		}
		assert.equal(grant(2 ** 32 - 1).reason, DONE);
		assert.equal(machine.copy().store.leases.seconds[1], 2 ** 32 - 1);
	});

	it("keep the noted remaining time in snapshots and in the hash of the state, until they are renewed", () => {
		const lease = grant(1000).createRevision;
		const other = grant(1000).createRevision;
		const before = machine.store.stateHash();
		assert.equal(checkpoint(other, 700).reason, DONE);
		assert.deepEqual([...machine.store.leases.remaining.slice(1, 3)], [0, 700]);
		assert.notEqual(machine.store.stateHash(), before);
		const copy = machine.copy();
		assert.equal(copy.store.stateHash(), machine.store.stateHash());
		assert.equal(copy.store.leases.remaining[copy.store.leases.find(other)], 700);
		assert.equal(checkpoint(other, 0).reason, DONE);
		assert.equal(machine.store.stateHash(), before);
		// The lease may have ended in the meantime, and another one may have its place.
		checkpoint(other, 5);
		machine.apply(encode({ operation: EXPIRE, session: other }));
		assert.equal(checkpoint(other, 300).reason, DONE);
		const next = grant(1000).createRevision;
		assert.equal(machine.store.leases.remaining[machine.store.leases.find(next)], 0);
		assert.equal(machine.store.leases.remaining[machine.store.leases.find(lease)], 0);
	});
});
