/** What every state machine must do (core/state-machine.ts), as tests that a new one runs too. */
import assert from "node:assert/strict";
import { ENTRY_COMMAND, ENTRY_CONFIGURATION, ENTRY_NO_OP } from "../../core/entry";
import { DATAGRAM_BYTES, type Limits } from "../../core/limits";
import { DONE } from "../../core/reasons";
import { HEADER_BYTES_MAX } from "../../core/replica/snapshot/head";
import { SnapshotReader } from "../../core/replica/snapshot/reader";
import { SnapshotWriter } from "../../core/replica/snapshot/writer";
import type { StateMachine } from "../../core/state-machine";
import { Random } from "../../sim/random";

export interface Subject {
	readonly limits: Limits;
	/** @returns a state machine before its first command */
	create(): StateMachine;
	/** @returns a command that a client could send as number `index` of the log */
	command(random: Random, index: number): Uint8Array;
}

const COMMANDS = 400;
const CONFIGURATION = new TextEncoder().encode("configuration");

/** A reply as plain values: the state machine uses the record again. */
function applyTo(machine: StateMachine, bytes: Uint8Array, type = ENTRY_COMMAND): unknown {
	// The command lies in the middle of a buffer that is overwritten afterwards.
	const buffer = new Uint8Array(bytes.length + 20).fill(0xee);
	buffer.set(bytes, 7);
	const reply = machine.apply(machine.appliedIndex + 1, type, buffer, 7, bytes.length);
	buffer.fill(0xdd);
	return { ...reply };
}

function snapshotOf(machine: StateMachine, limits: Limits, slice = DATAGRAM_BYTES): Uint8Array {
	const writer = new SnapshotWriter(machine, limits);
	writer.begin(3, CONFIGURATION, 0, CONFIGURATION.length);
	const most = writer.bytesMax();
	const stream = new Uint8Array(most + slice);
	while (!writer.done) writer.next(stream, writer.position, writer.position + slice);
	assert.ok(writer.position <= most, "a snapshot is longer than its upper bound");
	return stream.slice(0, writer.position);
}

function read(machine: StateMachine, limits: Limits, stream: Uint8Array, load: boolean, window: number): boolean {
	const reader = new SnapshotReader(machine, limits);
	reader.begin(load);
	while (!reader.done) {
		const length = Math.min(window, stream.length - reader.position);
		const bytes = new Uint8Array(length + 5);
		bytes.set(stream.subarray(reader.position, reader.position + length), 5);
		if (reader.take(bytes, 5, length, reader.position + length === stream.length) < 0) return false;
	}
	return true;
}

function assertSame(one: StateMachine, other: StateMachine, limits: Limits): void {
	assert.equal(one.appliedIndex, other.appliedIndex);
	assert.equal(one.revision, other.revision);
	assert.equal(one.stateHash(), other.stateHash());
	assert.deepEqual(snapshotOf(one, limits), snapshotOf(other, limits));
}

/** Declares the tests of one state machine. */
export function testStateMachine(name: string, subject: Subject): void {
	const { limits } = subject;

	/** Applies commands to all machines alike, and compares their replies. */
	function grow(random: Random, count: number, ...machines: StateMachine[]): void {
		for (let i = 0; i < count; i++) {
			const bytes = subject.command(random, machines[0].appliedIndex + 1);
			assert.equal(machines[0].check(bytes, 0, bytes.length), DONE);
			const { revision } = machines[0];
			const [reply, ...others] = machines.map((machine) => applyTo(machine, bytes));
			for (const other of others) assert.deepEqual(other, reply);
			assert.ok(machines[0].revision >= revision, "the revision has fallen");
		}
	}

	function grown(seed: number, count = COMMANDS): StateMachine {
		const machine = subject.create();
		grow(new Random(seed), count, machine);
		return machine;
	}

	describe(`${name} as a state machine`, () => {
		it("reaches the same state and gives the same replies for the same commands", () => {
			for (let seed = 1; seed <= 8; seed++) {
				const machines = [subject.create(), subject.create()];
				grow(new Random(seed), COMMANDS, ...machines);
				assertSame(machines[0], machines[1], limits);
			}
			assert.notEqual(grown(1).stateHash(), grown(2).stateHash());
			assert.notEqual(grown(1).stateHash(), subject.create().stateHash());
		});

		it("only moves the applied index for an entry that is no command", () => {
			const machine = grown(1);
			const { appliedIndex, revision } = machine;
			const hash = machine.stateHash();
			applyTo(machine, new Uint8Array(0), ENTRY_NO_OP);
			applyTo(machine, CONFIGURATION, ENTRY_CONFIGURATION);
			assert.deepEqual([machine.appliedIndex, machine.revision], [appliedIndex + 2, revision]);
			assert.equal(machine.stateHash(), hash);
		});

		it("answers any bytes with a reason, and never with an exception", () => {
			const random = new Random(1);
			const machine = grown(1);
			let passed = 0;
			for (let i = 0; i < 20_000; i++) {
				const valid = subject.command(random, machine.appliedIndex + 1);
				const bytes = random.below(2) === 0 ? valid : new Uint8Array(random.below(limits.commandBytes));
				for (let changes = random.below(4); changes > 0; changes--)
					if (bytes.length > 0) bytes[random.below(bytes.length)] = random.below(256);
				const cut = random.below(4) === 0 ? bytes.slice(0, random.below(bytes.length + 1)) : bytes;
				const hash = i % 64 === 0 ? machine.stateHash() : undefined;
				const reason = machine.check(cut, 0, cut.length);
				if (hash !== undefined) assert.equal(machine.stateHash(), hash, "a check has changed the state");
				if (reason !== DONE) continue;
				applyTo(machine, cut);
				passed++;
			}
			assert.ok(passed > 1000, `only ${passed} commands were applied`);
		});

		it("survives a snapshot, written in slices and read in windows of any size", () => {
			for (let count = 0; count <= COMMANDS; count += COMMANDS / 8) {
				const machine = grown(count, count);
				const stream = snapshotOf(machine, limits);
				for (let size = HEADER_BYTES_MAX; size <= DATAGRAM_BYTES; size += 61) {
					assert.deepEqual(snapshotOf(machine, limits, size), stream);
					const other = grown(99);
					assert.ok(read(other, limits, stream, false, size) && read(other, limits, stream, true, size));
					assertSame(other, machine, limits);
				}
			}
		});

		it("goes on after a restart from a snapshot as if it had applied every entry", () => {
			const random = new Random(7);
			const machine = subject.create();
			for (let restarts = 0; restarts < 10; restarts++) {
				grow(random, 50, machine);
				const other = subject.create();
				assert.ok(read(other, limits, snapshotOf(machine, limits), true, DATAGRAM_BYTES));
				grow(random, 50, machine, other);
				assertSame(other, machine, limits);
			}
		});

		it("refuses every cut or longer stream, and its state does not change", () => {
			const stream = snapshotOf(grown(1), limits);
			const machine = grown(2);
			const { appliedIndex, revision } = machine;
			const hash = machine.stateHash();
			const longer = new Uint8Array(stream.length + 1);
			longer.set(stream);
			assert.equal(read(machine, limits, longer, false, DATAGRAM_BYTES), false);
			for (let length = 0; length < stream.length; length++) {
				assert.equal(read(machine, limits, stream.slice(0, length), false, DATAGRAM_BYTES), false);
				assert.deepEqual([machine.appliedIndex, machine.revision], [appliedIndex, revision]);
			}
			assert.equal(machine.stateHash(), hash);
		});

		it("loads what it has verified, whatever the bytes are", () => {
			const random = new Random(3);
			const stream = snapshotOf(grown(1), limits);
			const machine = grown(2);
			let verified = 0;
			for (let i = 0; i < 5000; i++) {
				const damaged = stream.slice();
				for (let changes = 1 + random.below(3); changes > 0; changes--)
					damaged[random.below(damaged.length)] ^= 1 << random.below(8);
				const hash = machine.stateHash();
				const isState = read(machine, limits, damaged, false, DATAGRAM_BYTES);
				assert.equal(machine.stateHash(), hash);
				if (!isState) continue;
				verified++;
				const other = subject.create();
				assert.ok(read(other, limits, damaged, true, DATAGRAM_BYTES));
			}
			assert.ok(verified > 0, "no damaged stream was one of another state");
		});

		it("can be cleared", () => {
			const machine = grown(1);
			machine.clear();
			assert.equal(machine.stateHash(), subject.create().stateHash());
			assert.equal(machine.revision, 0);
		});
	});
}
