/** What the store does from level 3 on, in both engines. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Command, DELETE_RANGE, EXPIRE, GRANT, PUT, TRANSACTION } from "../../../core/command.ts";
import { Configuration, ROLE_VOTER } from "../../../core/configuration.ts";
import { ENTRY_CONFIGURATION } from "../../../core/entry.ts";
import { OPENINGS_LEVEL } from "../../../core/level.ts";
import { OPENING_BYTES, setOwner, writeOpening } from "../../../core/opening.ts";
import { EQUAL, TARGET_COUNT, TRANSACTION_DELETE, TRANSACTION_PUT } from "../../../core/program.ts";
import { BAD_REQUEST, DONE, NO_SPACE, NOT_READY, SEQUENCE_STALE, SESSION_EXPIRED } from "../../../core/reasons.ts";
import { ConfigurationCodec } from "../../../core/wire/configuration.ts";
import { type Bytes, encode, Machine, onFlash, SMALL } from "./machine.ts";
import { type Operation, program } from "./program.ts";

const ARENA = { ...SMALL, commandKeys: 1000 };
const RECORD = "\0u\0\x01";

function configurationAt(level: number): Uint8Array {
	const configuration = Object.assign(new Configuration(1), { level });
	configuration.add(1, 1, ROLE_VOTER, 1, 1);
	const bytes = new Uint8Array(256);
	return bytes.slice(0, new ConfigurationCodec().write(bytes, 0, bytes.length, configuration));
}

function opening(owner: number, nonce: number, fields?: Partial<Command>, key?: Bytes, value?: Bytes): Uint8Array {
	const bytes = new Uint8Array(OPENING_BYTES);
	writeOpening(bytes, 0xfffffff0, nonce);
	setOwner(bytes, 0, owner);
	return fields === undefined ? bytes : Uint8Array.of(...bytes, ...encode(fields, key, value));
}

const putOf = (key: string, second = "x"): Operation => ({ kind: TRANSACTION_PUT, number: 0, key, second });
const deletionOf = (key: string, second = ""): Operation => ({ kind: TRANSACTION_DELETE, number: 0, key, second });

for (const [engine, limits] of Object.entries({ arena: ARENA, tree: onFlash(ARENA) }))
	describe(`the store at level 3, with its keys in the ${engine}`, () => {
		const machineAt = (level = OPENINGS_LEVEL) => {
			const machine = new Machine(limits);
			machine.apply(configurationAt(level), ENTRY_CONFIGURATION);
			return machine;
		};
		const first = (nonce: number, since: number) =>
			opening(0, nonce, { operation: PUT, session: since, sequence: 1 }, "a", "1");

		it("applies a write with an opening once, while its session lives and after it has gone", () => {
			const machine = machineAt();
			const write = first(1, 1);
			const outcome = machine.apply(write);
			assert.deepEqual([outcome.reason, machine.apply(write)], [DONE, outcome]);
			assert.equal(machine.put(2, 2, "a", "2").reason, DONE);
			assert.equal(machine.apply(write).reason, SEQUENCE_STALE);
			machine.close(2, 3);
			for (let nonce = 2; nonce < 12; nonce++) {
				assert.equal(machine.apply(write).reason, SESSION_EXPIRED);
				assert.equal(machine.apply(first(nonce, machine.store.appliedIndex)).reason, DONE);
			}
			assert.equal(machine.store.revision, 12);
		});

		it("ends a lease that has the id of the session which its grant has opened", () => {
			const machine = machineAt();
			machine.apply(opening(0, 1, { operation: GRANT, session: 1, sequence: 1, number: 60 }));
			machine.apply(encode({ operation: EXPIRE, session: 2 }));
			assert.deepEqual([machine.store.leases.count, machine.put(2, 2, "a", "1").reason], [0, DONE]);
		});

		it("gives two owners with one nonce a session each", () => {
			const machine = machineAt();
			assert.deepEqual(
				[1, 2, 1].map((owner) => machine.apply(opening(owner, 7)).session),
				[2, 3, 2],
			);
		});

		it("takes no opening below level 3, and none before a command that is not a write", () => {
			const check = (level: number, bytes: Uint8Array) => machineAt(level).store.check(bytes, 0, bytes.length);
			assert.deepEqual([check(2, first(1, 1)), check(3, first(1, 1))], [NOT_READY, DONE]);
			for (const operation of [1, 5, 12, 13]) assert.equal(check(3, opening(0, 1, { operation })), BAD_REQUEST);
			assert.equal(check(3, opening(0, 1).subarray(0, OPENING_BYTES - 1)), BAD_REQUEST);
		});

		it("spares the records of users in a session with an owner", () => {
			const machine = machineAt();
			const { session } = machine.apply(opening(1, 1));
			const keys = ["\0a", RECORD, `${RECORD}x`, "door"];
			let sequence = 0;
			const all = { target: TARGET_COUNT, relation: EQUAL, number: 3, key: "\0", end: "\0" };
			for (const [operation, key, value] of [
				[DELETE_RANGE, "\0", "\0"],
				[TRANSACTION, program([all], [deletionOf("\0", "\0")]), ""],
			] as const) {
				for (const each of keys) machine.put(session, ++sequence, each, "x");
				machine.apply(encode({ operation, session, sequence: ++sequence }, key, value));
				assert.deepEqual(
					keys.filter((each) => machine.get(each) !== undefined),
					[RECORD],
				);
			}
		});

		it("takes a transaction that does not grow a full store, in any order", () => {
			const long = "x".repeat(SMALL.valueBytes);
			const outcomeAt = (level: number, value: string, ...operations: Operation[]) => {
				const machine = machineAt(level);
				const { session } = machine.register(0, 1);
				let sequence = 1;
				machine.put(session, sequence, "short", "");
				while (machine.put(session, ++sequence, `key ${sequence}`, value).reason === DONE);
				const { revision } = machine.store;
				const { reason } = machine.apply(
					encode({ operation: TRANSACTION, session, sequence: sequence + 1 }, program([], operations)),
				);
				assert.equal(machine.store.revision, reason === DONE ? revision + 1 : revision);
				for (const { key, kind, second } of reason === DONE ? operations : [])
					assert.equal(machine.get(key), kind === TRANSACTION_PUT ? second : undefined);
				return reason;
			};
			assert.equal(outcomeAt(3, "x", putOf("new"), putOf("key 4", "y"), deletionOf("key 2")), DONE);
			assert.equal(outcomeAt(3, "x", putOf("new"), putOf("newer"), deletionOf("key 2", "key 4")), DONE);
			assert.equal(outcomeAt(3, long, putOf("short", long), putOf("key 2", "")), DONE);
			assert.equal(outcomeAt(3, "x", putOf("new"), putOf("newer"), deletionOf("key 2")), NO_SPACE);
			assert.equal(outcomeAt(2, "x", putOf("new"), deletionOf("key 2")), NO_SPACE, "as older members do");
		});
	});

describe("the stored forms of level 3", () => {
	const golden = JSON.parse(readFileSync(join(import.meta.dirname, "../../stored/level-3.json"), "utf8"));
	const entries = (golden.entries as string[]).map((hex) => Buffer.from(hex, "hex"));

	it("its entries lead to its snapshot, from which a store goes on", () => {
		const machine = new Machine();
		machine.apply(configurationAt(OPENINGS_LEVEL), ENTRY_CONFIGURATION);
		for (const entry of entries) assert.equal(machine.apply(entry).reason, DONE);
		assert.equal(Buffer.from(machine.snapshot(3, configurationAt(OPENINGS_LEVEL))).toString("hex"), golden.snapshot);
		const loaded = new Machine();
		assert.ok(loaded.restore(Buffer.from(golden.snapshot, "hex")));
		assert.equal(loaded.store.stateHash(), machine.store.stateHash());
		assert.equal(loaded.apply(entries[1]).reason, SESSION_EXPIRED);
		assert.equal(loaded.apply(entries[0]).session, 2);
	});
});
