/** Commands with a position in their client's window (docs/internals/design.md#a-window-of-writes). */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { DELETE, EXPIRE, PUT, REGISTER, WINDOW } from "../../../core/command.ts";
import { BAD_REQUEST, DONE, KEY_NOT_FOUND, OUT_OF_ORDER, SEQUENCE_STALE } from "../../../core/reasons.ts";
import { Store } from "../../../core/store/store.ts";
import { encode, Machine, SMALL } from "./machine.ts";

const at = (position: number, command: Uint8Array) => (position === 0 ? command : Uint8Array.of(position, ...command));
const putOf = (session: number, sequence: number, position: number, value = `${sequence}`) =>
	at(position, encode({ operation: PUT, session, sequence }, "key", value));

/** @returns a store with the sessions 1 and 2, and one window */
function twoSessions() {
	const machine = new Machine();
	for (const nonce of [1, 2]) machine.register(0, nonce);
	return { machine, put: (...command: Parameters<typeof putOf>) => machine.apply(putOf(...command)) };
}

describe("windows of the store", () => {
	it("apply nothing behind a gap, until the client says that it has closed the gap", () => {
		const { machine, put } = twoSessions();
		put(1, 1, 0);
		assert.equal(put(1, 3, 2).reason, OUT_OF_ORDER);
		assert.equal(machine.get("key"), "1");
		assert.deepEqual([put(1, 3, 0).reason, put(1, 2, 1).reason], [DONE, SEQUENCE_STALE]);
	});

	it("keep each reply of a whole window, at whatever position a command comes again, also through a snapshot", () => {
		const { machine, put } = twoSessions();
		const replies = Array.from({ length: 40 }, (_, before) => put(1, before + 1, Math.min(before, WINDOW - 1)));
		for (const store of [machine.copy(), machine]) {
			for (let sequence = 25; sequence <= 40; sequence++)
				assert.deepEqual(store.apply(putOf(1, sequence, sequence % 3)), replies[sequence - 1]);
			assert.equal(store.apply(putOf(1, 24, 0)).reason, SEQUENCE_STALE);
			assert.equal(store.apply(putOf(1, 30, 0, "other")).reason, BAD_REQUEST);
			assert.equal(store.store.revision, 40);
		}
	});

	it("go on behind a command that the store refuses", () => {
		const { machine, put } = twoSessions();
		const deletion = encode({ operation: DELETE, session: 1, sequence: 1 }, "key");
		const reasons = [machine.apply(deletion), put(1, 2, 1), machine.apply(deletion)].map(({ reason }) => reason);
		assert.deepEqual(reasons, [KEY_NOT_FOUND, DONE, KEY_NOT_FOUND]);
	});

	it("belong to a session until it writes alone or ends", () => {
		const { machine, put } = twoSessions();
		for (const session of [1, 2]) put(session, 1, 0);
		assert.deepEqual([put(1, 2, 1).reason, put(2, 2, 1).reason], [DONE, OUT_OF_ORDER]);
		put(1, 3, 0);
		assert.deepEqual([put(2, 2, 1).reason, put(1, 4, 1).reason], [DONE, OUT_OF_ORDER]);
		machine.close(2, 3);
		assert.equal(put(1, 4, 1).reason, DONE);
	});

	it("are free again when their session is evicted", () => {
		const machine = new Machine({ ...SMALL, sessions: 1, sessionProtection: 0 });
		machine.register(0, 1);
		for (const before of [0, 1]) machine.apply(putOf(1, before + 1, before));
		machine.register(0, 2);
		assert.equal(machine.store.sessions.rows, 1);
	});

	it("pass to another session when their own has long been idle, which never gets the other's replies", () => {
		const { put } = twoSessions();
		for (const session of [1, 2]) put(session, 1, 0);
		put(1, 2, 1);
		for (let entry = 0; entry < 32 * SMALL.sessionProtection; entry++) assert.equal(put(2, 2, 1).reason, OUT_OF_ORDER);
		assert.deepEqual([put(2, 2, 1).reason, put(1, 1, 0).reason], [DONE, SEQUENCE_STALE]);
	});

	it("count in the state's hash", () => {
		const [alone, windowed] = [0, 1].map((position) => {
			const { machine, put } = twoSessions();
			put(1, 1, 0);
			put(1, 2, position);
			return machine.store.stateHash();
		});
		assert.notEqual(alone, windowed);
	});

	it("are the same in a store that has come through snapshots", async () => {
		// Two windows, each protected for four entries.
		const limits = { ...SMALL, sessions: 40, sessionProtection: 4 / 32 };
		const steps = fc.array(fc.tuple(fc.integer({ min: 1, max: 4 }), fc.constantFrom(-2, 0, 1, 1, 1, 2), fc.nat(4)), {
			minLength: 40,
		});
		const staysEqual = (drawn: [number, number, number][]) => {
			const machine = new Machine(limits);
			for (const nonce of [1, 2, 3, 4]) machine.register(0, nonce);
			for (const [session, step, position] of drawn) {
				const copy = machine.copy();
				const command = putOf(
					session,
					Math.max(machine.store.sessions.table[session - 1].sequence + step, 0),
					position,
				);
				assert.deepEqual(copy.apply(command), machine.apply(command));
				assert.deepEqual(copy.snapshot(), machine.snapshot());
			}
		};
		await fc.assert(fc.property(steps, staysEqual), { numRuns: 30 });
	});

	it("are refused in a snapshot that has more of them than the store", () => {
		const machine = new Machine(SMALL, new Store({ ...SMALL, sessions: 40 }));
		for (const nonce of [1, 2]) machine.register(0, nonce);
		for (const session of [1, 2]) {
			assert.ok(new Machine().restore(machine.snapshot()));
			for (const before of [0, 1]) machine.apply(putOf(session, before + 1, before));
		}
		assert.equal(new Machine().restore(machine.snapshot()), undefined);
	});

	it("are open only to commands of sessions, and never make one too long", () => {
		const put = putOf(1, 2, 0);
		const check = (bytes: Uint8Array, commandBytes = 100) =>
			new Machine({ ...SMALL, commandBytes }).store.check(bytes, 0, bytes.length);
		const others = [REGISTER, EXPIRE].map((operation) => at(1, encode({ operation })));
		for (const bytes of [...others, at(WINDOW, put), Uint8Array.of(0, ...put), at(1, at(1, put)), Uint8Array.of(1)])
			assert.equal(check(bytes), BAD_REQUEST);
		assert.deepEqual([check(at(1, put)), check(at(1, put), put.length)], [DONE, OUT_OF_ORDER]);
	});
});
