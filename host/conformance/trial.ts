/** Drives a state machine as a member does, for the rules of rules.ts. */
import assert from "node:assert/strict";
import type { MachineDescription } from "../../core/define-machine.ts";
import { ENTRY_COMMAND } from "../../core/entry.ts";
import { DATAGRAM_BYTES, type Limits } from "../../core/limits.ts";
import { DONE } from "../../core/reasons.ts";
import { SnapshotReader } from "../../core/replica/snapshot/reader.ts";
import { SnapshotWriter } from "../../core/replica/snapshot/writer.ts";
import type { StateMachine } from "../../core/state-machine.ts";
import { Random } from "../../sim/random.ts";

/** The options of `checkStateMachine`. */
export interface StateMachineOptions {
	/** The profile of your cluster, such as `PROFILE_M` of `balsa/core`. By default A, as for a program on a board. */
	readonly limits?: Limits;
	/** The result of `defineMachine`. */
	readonly machine?: MachineDescription;
	/** In place of `machine`: returns a new `StateMachine`, in its state before the first command. */
	create?(): StateMachine;
	/**
	 * Returns a command that a client could send. The commands should reach all of the state, and make it as large as it
	 * can get. A command must depend only on the two arguments.
	 * @param random returns a whole number from 0 to `bound` - 1
	 * @param index of the command in the log, from 1 on
	 */
	command(random: (bound: number) => number, index: number): Uint8Array;
}

type TrialOptions = Required<Omit<StateMachineOptions, "machine">>;

/** How many commands make a typical state. */
export const COMMANDS = 400;
export const CONFIGURATION = new TextEncoder().encode("configuration");
/** The longest item that core/state-machine.ts allows. */
const ITEM_BYTES_MAX = 1400;
const OFFSET = 7;

/** Calls `use` with the bytes in the middle of a buffer, which is overwritten afterwards. */
export function lend<T>(bytes: Uint8Array, use: (buffer: Uint8Array, offset: number, length: number) => T): T {
	const buffer = new Uint8Array(bytes.length + 3 * OFFSET).fill(0xee);
	buffer.set(bytes, OFFSET);
	const result = use(buffer, OFFSET, bytes.length);
	buffer.fill(0xdd);
	return result;
}

/** @returns a copy of the reply, because the state machine uses its record again */
export function applyTo(machine: StateMachine, bytes: Uint8Array, type = ENTRY_COMMAND): object {
	const index = machine.appliedIndex + 1;
	const { revision } = machine;
	const reply = lend(bytes, (...payload) => machine.apply(index, type, ...payload));
	assert.ok(Number.isInteger(reply?.reason), "apply must return a Reply");
	assert.ok(machine.appliedIndex === index, "apply must set appliedIndex");
	assert.ok(machine.revision >= revision, "the revision must be a number that never falls");
	return { ...reply };
}

export class Trial {
	readonly limits: Limits;
	/** The smallest piece in which snapshots are written and read. */
	readonly sliceBytesMin: number;
	private readonly options: TrialOptions;

	constructor(options: TrialOptions, sliceBytesMin = ITEM_BYTES_MAX) {
		this.limits = options.limits;
		this.sliceBytesMin = sliceBytesMin;
		this.options = options;
	}

	create(): StateMachine {
		return this.options.create();
	}

	/** @returns a next command that a leader accepts */
	command(random: Random, machine: StateMachine): Uint8Array {
		const { commandBytes } = this.limits;
		const bytes = this.options.command((bound) => random.below(bound), machine.appliedIndex + 1);
		assert.ok(bytes instanceof Uint8Array, "the option command must return a Uint8Array");
		if (bytes.length > commandBytes) assert.fail(`a command has ${bytes.length} bytes, and may have ${commandBytes}`);
		if (lend(bytes, (...payload) => machine.check(...payload)) !== DONE)
			assert.fail(`check refuses the command [${bytes}], which begins at offset ${OFFSET} of its buffer`);
		return Uint8Array.from(bytes);
	}

	/** Applies commands to all machines alike, and compares their replies. */
	grow(random: Random, count: number, ...machines: StateMachine[]): void {
		for (let i = 0; i < count; i++) {
			const bytes = this.command(random, machines[0]);
			const [reply, ...others] = machines.map((machine) => applyTo(machine, bytes));
			for (const other of others) assert.deepEqual(other, reply, "the replies to a command differ");
		}
	}

	grown(seed: number, count = COMMANDS): StateMachine {
		const machine = this.create();
		this.grow(new Random(seed), count, machine);
		return machine;
	}

	/** @param between runs after each slice but the last */
	snapshotOf(machine: StateMachine, slice = DATAGRAM_BYTES, between = () => {}): Uint8Array {
		const writer = new SnapshotWriter(machine, this.limits);
		const most = writer.bytesMax();
		writer.begin(3, CONFIGURATION, 0, CONFIGURATION.length);
		const stream = new Uint8Array(most + 2 * slice);
		while (!writer.done) {
			const length = writer.next(stream, writer.position, writer.position + slice);
			assert.ok(length <= slice, "writeItems has passed its limit");
			assert.ok(writer.position <= most, "a snapshot is longer than stateBytesMax");
			if (!writer.done) between();
		}
		return stream.slice(0, writer.position);
	}

	/**
	 * @param between runs after each window
	 * @returns false if the state machine refuses the snapshot
	 */
	read(machine: StateMachine, stream: Uint8Array, load: boolean, window = DATAGRAM_BYTES, between = () => {}): boolean {
		const reader = new SnapshotReader(machine, this.limits);
		reader.begin(load);
		while (!reader.done) {
			const end = reader.position + window;
			const bytes = stream.subarray(reader.position, end);
			const taken = lend(bytes, (...piece) => reader.take(...piece, end >= stream.length));
			assert.ok(taken <= bytes.length, "readItems must return an offset that is not behind its end, or -1");
			if (taken < 0) return false;
			between();
		}
		return true;
	}

	/** Verifies a snapshot, and then loads it. */
	load(machine: StateMachine, stream: Uint8Array, window?: number): void {
		const isRead = this.read(machine, stream, false, window) && this.read(machine, stream, true, window);
		assert.ok(isRead, "readItems refuses a snapshot that writeItems wrote, or isRead is wrong at its end");
	}

	assertSame(one: StateMachine, other: StateMachine): void {
		assert.equal(one.appliedIndex, other.appliedIndex, "the applied indexes differ");
		assert.equal(one.revision, other.revision, "the revisions differ");
		assert.equal(one.stateHash(), other.stateHash(), "the state hashes differ");
		assertSameBytes(this.snapshotOf(one), this.snapshotOf(other));
	}
}

export function assertSameBytes(one: Uint8Array, other: Uint8Array): void {
	assert.ok(Buffer.compare(one, other) === 0, "two snapshots of the same state differ");
}
