/** Every operation of the client protocol is refused without its right. */
import assert from "node:assert/strict";
import type { Command } from "../../../core/command.ts";
import * as commands from "../../../core/command.ts";
import { ENTRY_COMMAND } from "../../../core/entry.ts";
import { PROFILE_S } from "../../../core/limits.ts";
import { EQUAL, TARGET_VERSION, TRANSACTION_DELETE, TRANSACTION_PUT } from "../../../core/program.ts";
import type { Answers } from "../../../core/replica/calls/answers.ts";
import { Guard } from "../../../core/replica/kv/access.ts";
import { MAY_ADMINISTER, MAY_READ, MAY_WRITE } from "../../../core/replica/kv/users.ts";
import { Store } from "../../../core/store/store.ts";
import { USERS_BEGIN } from "../../../core/user-keys.ts";
import * as messages from "../../../core/wire/client-messages.ts";
import { encode as cbor } from "../cbor-x.ts";
import { nameOf, OPERATIONS } from "../store/command-samples.ts";
import { bytesOf, encode, onFlash, storeOf } from "../store/machine.ts";

const READER = 1;
const WRITER = 2;
const ADMINISTRATOR = 3;
const BOTH = 4;
/** As BOTH, with all keys. */
const OWNER = 5;
/** No rights at all. */
const NOBODY = 6;

/** Only its scratch buffers are used. */
const ANSWERS = {
	responder: { response: new messages.ClientMessage(), page: new Uint8Array(256) },
} as unknown as Answers;

class Room {
	readonly store: Store;
	readonly guard: Guard;
	private index = 0;
	private session = 0;
	private sequence = 0;

	constructor(store = new Store(PROFILE_S)) {
		this.store = store;
		this.guard = new Guard(store, ANSWERS);
		this.session = this.apply({ operation: commands.REGISTER });
		const rights = [0, MAY_READ, MAY_WRITE, MAY_ADMINISTER, MAY_READ | MAY_WRITE, MAY_READ | MAY_WRITE, 0];
		for (let user = READER; user <= NOBODY; user++) {
			const prefix = user === OWNER ? [] : bytesOf("door/");
			const value = Uint8Array.of(rights[user], ...new Uint8Array(8), prefix.length, ...prefix, 0x61);
			this.put(Uint8Array.of(...USERS_BEGIN, 0, user), value);
		}
	}

	private apply(fields: Partial<Command>, key?: Uint8Array, value?: Uint8Array): number {
		const bytes = encode(fields, key, value);
		this.store.apply(++this.index, ENTRY_COMMAND, bytes, 0, bytes.length);
		return this.index;
	}

	change(operation: number, number = 0, key?: Uint8Array, value?: Uint8Array): number {
		return this.apply({ operation, number, session: this.session, sequence: ++this.sequence }, key, value);
	}

	put(key: Uint8Array, value: Uint8Array): void {
		this.change(commands.PUT, 0, Uint8Array.from(key), Uint8Array.from(value));
	}

	/** @returns the users who may make a request */
	allowed(operation: number, first: Uint8Array, second: Uint8Array = new Uint8Array(0), revision = 0): number[] {
		const request = new messages.ClientMessage();
		request.fields[messages.REQUEST_OPERATION] = operation;
		request.fields[messages.READ_REQUEST_REVISION] = revision;
		const bytes = Uint8Array.of(...first, ...second);
		request.length = first.length;
		request.secondOffset = first.length;
		request.secondLength = second.length;
		return [READER, WRITER, ADMINISTRATOR, BOTH, OWNER, NOBODY].filter((user) => {
			assert.ok(this.guard.find(user) >= 0);
			return this.guard.allows(request, bytes);
		});
	}

	/** @returns the users who may write a command */
	allowedCommand(operation: number, key = "", value = "", number = 0): number[] {
		const bytes = encode({ operation, number }, key, value);
		const allowed = this.allowed(messages.OPERATION_WRITE, bytes);
		assert.deepEqual(this.allowed(messages.OPERATION_REGISTER, bytes), allowed, "the other way to write");
		return allowed;
	}
}

const READERS = [READER, ADMINISTRATOR, BOTH, OWNER];
const WRITERS = [WRITER, ADMINISTRATOR, BOTH, OWNER];
const ALL_KEYS = [ADMINISTRATOR, OWNER];

describe("rights of clients", () => {
	const room = new Room();
	const none = new Uint8Array(0);
	const lease = room.change(commands.GRANT, 60);
	const foreign = room.change(commands.GRANT, 60);
	room.change(commands.PUT_LEASED, lease, bytesOf("door/1"), bytesOf("open"));
	room.change(commands.PUT_LEASED, foreign, bytesOf("window"), bytesOf("open"));
	const door = bytesOf("door/1");
	const end = bytesOf("door0");

	/** By operation: who may do it with keys of the prefix, and with others. */
	const operations: { readonly [name: string]: readonly (readonly [number[], number[]])[] } = {
		GET: [
			[room.allowed(3, door), READERS],
			[room.allowed(3, bytesOf("doors")), ALL_KEYS],
		],
		FOLLOWER_GET: [
			[room.allowed(10, door), READERS],
			[room.allowed(10, bytesOf("e")), ALL_KEYS],
		],
		LOCAL_GET: [
			[room.allowed(12, door), READERS],
			[room.allowed(12, none), ALL_KEYS],
		],
		RANGE: [
			[room.allowed(4, bytesOf("door/"), end), READERS],
			[room.allowed(4, bytesOf("door/"), bytesOf("door1")), ALL_KEYS],
			[room.allowed(4, bytesOf("door/")), ALL_KEYS],
			[room.allowed(4, bytesOf("door"), end), ALL_KEYS],
			// A single zero byte is no end (core/store/range.ts).
			[room.allowed(4, door, Uint8Array.of(0)), ALL_KEYS],
		],
		FOLLOWER_RANGE: [
			[room.allowed(11, door, end), READERS],
			[room.allowed(11, door), ALL_KEYS],
			[room.allowed(11, door, Uint8Array.of(0)), ALL_KEYS],
		],
		LOCAL_RANGE: [
			[room.allowed(13, door, end), READERS],
			[room.allowed(13, door), ALL_KEYS],
			[room.allowed(13, door, Uint8Array.of(0)), ALL_KEYS],
		],
		WATCH: [
			[room.allowed(33, door), READERS],
			[room.allowed(33, door, end), READERS],
			[room.allowed(33, door, Uint8Array.of(0)), ALL_KEYS],
		],
		STATUS: [[room.allowed(5, none), READERS]],
		PEERS: [[room.allowed(22, none), READERS]],
		METRICS: [[room.allowed(27, none), READERS]],
		RECORDS: [[room.allowed(28, none), READERS]],
		MEMBERS: [[room.allowed(6, none), [READER, WRITER, ADMINISTRATOR, BOTH, OWNER]]],
		TIME: [
			[room.allowed(34, none), [READER, WRITER, ADMINISTRATOR, BOTH, OWNER]],
			[room.allowed(34, door), [ADMINISTRATOR]],
		],
		LEASE: [
			[room.allowed(31, none, none, lease), READERS],
			[room.allowed(31, none, none, foreign), ALL_KEYS],
		],
		LEASES: [[room.allowed(32, none), ALL_KEYS]],
		KEEP_ALIVE: [
			[room.allowed(30, none, none, lease), WRITERS],
			[room.allowed(30, none, none, foreign), ALL_KEYS],
		],
		PROBLEMS: [[room.allowed(35, none), [ADMINISTRATOR]]],
		GOSSIP: [[room.allowed(36, none), [ADMINISTRATOR]]],
		CHANGE: [[room.allowed(7, none), [ADMINISTRATOR]]],
		TRANSFER: [[room.allowed(20, none), [ADMINISTRATOR]]],
		DRAIN: [[room.allowed(21, none), [ADMINISTRATOR]]],
		KEYS: [[room.allowed(23, none), [ADMINISTRATOR]]],
		UPDATE: [[room.allowed(26, none), [ADMINISTRATOR]]],
		WIFI: [[room.allowed(29, none), [ADMINISTRATOR]]],
		WRITE: [],
		REGISTER: [],
	};

	/** The same for each command that a client writes. */
	const written: { readonly [name: string]: readonly (readonly [number[], number[]])[] } = {
		REGISTER: [[room.allowedCommand(1), WRITERS]],
		PUT: [
			[room.allowedCommand(2, "door/1", "x"), WRITERS],
			[room.allowedCommand(2, "doo", "door/"), ALL_KEYS],
		],
		DELETE: [
			[room.allowedCommand(3, "door/1"), WRITERS],
			[room.allowedCommand(3, "window"), ALL_KEYS],
		],
		COMPARE_AND_PUT: [
			[room.allowedCommand(4, "door/1"), WRITERS],
			[room.allowedCommand(4, "w"), ALL_KEYS],
		],
		CLOSE: [[room.allowedCommand(5), WRITERS]],
		PUT_LEASED: [
			[room.allowedCommand(6, "door/1", "x"), WRITERS],
			[room.allowedCommand(6, "w", "x"), ALL_KEYS],
			[room.allowedCommand(6, "door/1", "x", lease), WRITERS],
			[room.allowedCommand(6, "door/1", "x", foreign), ALL_KEYS],
		],
		DELETE_RANGE: [
			[room.allowedCommand(7, "door/1", "door0"), WRITERS],
			[room.allowedCommand(7, "door/1"), WRITERS],
			[room.allowedCommand(7, "door/1", "e"), ALL_KEYS],
			[room.allowedCommand(7, "door/1", "\0"), ALL_KEYS],
			// A range passes over the records of users.
			[room.allowedCommand(7, "\0", "\0"), ALL_KEYS],
			[room.allowedCommand(7, "\0u\0\x01"), [ADMINISTRATOR]],
		],
		TRANSACTION: [],
		COMPACT: [[room.allowedCommand(9), [ADMINISTRATOR]]],
		GRANT: [[room.allowedCommand(10), WRITERS]],
		REVOKE: [
			[room.allowedCommand(11, "", "", lease), WRITERS],
			[room.allowedCommand(11, "", "", foreign), ALL_KEYS],
		],
		EXPIRE: [[room.allowedCommand(12), [ADMINISTRATOR]]],
		CHECKPOINT: [[room.allowedCommand(13), [ADMINISTRATOR]]],
	};

	for (const [name, rows] of Object.entries(operations))
		it(`${name} needs its right`, () => {
			for (const [allowed, expected] of rows) assert.deepEqual(allowed, expected);
		});
	for (const [name, rows] of Object.entries(written))
		it(`the command ${name} needs its right`, () => {
			for (const [allowed, expected] of rows) assert.deepEqual(allowed, expected);
		});

	const ofOneKey = OPERATIONS.filter((operation) => commands.has(operation, commands.CHANGES_KEY));
	for (const operation of ofOneKey)
		it(`the command ${nameOf(operation)} changes only a key that its client may write`, () => {
			assert.deepEqual(room.allowedCommand(operation, "door/1"), WRITERS);
			assert.deepEqual(room.allowedCommand(operation, "window"), ALL_KEYS);
			assert.deepEqual(room.allowedCommand(operation, "\0u\0\x01"), [ADMINISTRATOR]);
		});

	it("a transaction needs the rights of each of its parts", () => {
		const allowed = (comparisons: unknown[][], ...parts: unknown[][]) => {
			const program = [[comparisons.length, parts.length, 0], ...comparisons, ...parts].map((item) => cbor(item));
			return room.allowed(
				messages.OPERATION_WRITE,
				encode({ operation: commands.TRANSACTION }, Buffer.concat(program)),
			);
		};
		const put = (key: string) => [TRANSACTION_PUT, 0, bytesOf(key), bytesOf("x")];
		const compare = (key: string) => [TARGET_VERSION, EQUAL, 1, bytesOf(key), none, none];
		assert.deepEqual(allowed([], put("door/1"), put("door/2")), WRITERS);
		assert.deepEqual(allowed([], put("door/1"), put("window")), ALL_KEYS);
		assert.deepEqual(allowed([compare("door/1")], put("door/1")), [ADMINISTRATOR, BOTH, OWNER]);
		assert.deepEqual(allowed([compare("window")], put("door/1")), ALL_KEYS);
		assert.deepEqual(allowed([], [TRANSACTION_DELETE, 0, bytesOf("door/"), Uint8Array.of(0)]), ALL_KEYS);
		assert.deepEqual(allowed([], [TRANSACTION_PUT, lease, door, none]), WRITERS);
		assert.deepEqual(allowed([], put("door/2"), [TRANSACTION_PUT, foreign, door, none]), ALL_KEYS);
		assert.deepEqual(allowed([], put("\0u\0\x01")), [ADMINISTRATOR]);
	});

	it("finds the one foreign key among many keys of a lease on flash", () => {
		for (const foreignKey of ["", "a", "door", "door0", "window"]) {
			const flash = new Room(storeOf(onFlash(PROFILE_S)));
			const id = flash.change(commands.GRANT, 60);
			const keys = ["door/", "door/1", "door/2", "door/3", "door/4", foreignKey || "door/5"].map(bytesOf);
			const highest = new Uint8Array(PROFILE_S.keyBytes).fill(0xff);
			highest.set(keys[0]);
			for (const key of [...keys, highest]) flash.change(commands.PUT_LEASED, id, key, door);
			assert.deepEqual(flash.allowed(30, none, none, id), foreignKey === "" ? WRITERS : ALL_KEYS, foreignKey);
		}
	});

	it("leaves no operation and no command out, and forbids those that do not exist", () => {
		const names = (of: object, prefix: string) =>
			Object.keys(of).flatMap((name) => (name.startsWith(prefix) ? [name.slice(prefix.length)] : []));
		assert.deepEqual(Object.keys(operations).sort(), names(messages, "OPERATION_").sort());
		for (const operation of OPERATIONS.filter((each) => !ofOneKey.includes(each)))
			assert.ok(nameOf(operation) in written, `say who may send ${nameOf(operation)}: add its rows to \`written\``);
		for (const operation of [0, 8, 99, 255]) assert.deepEqual(room.allowed(operation, door), [ADMINISTRATOR]);
	});
});
