/** The state machine of a description (core/define-machine.ts). Its snapshot has the revision, and the state as it is. */
import { copy, crc32c } from "../bytes.ts";
import { defineMachine, type MachineDescription, type MachineFunction } from "../define-machine.ts";
import { ENTRY_COMMAND } from "../entry.ts";
import { Layout, snapshotSectors } from "../journal/medium/layout.ts";
import type { Limits } from "../limits.ts";
import type { Flash } from "../ports.ts";
import { BAD_REQUEST, CONFLICT, DONE, FORBIDDEN, KEY_NOT_FOUND, NO_SPACE, REQUEST_TOO_LARGE } from "../reasons.ts";
import { Reply } from "../reply.ts";
import type { SlicedMachine, StateMachine } from "../state-machine.ts";
import { Work } from "../work.ts";
import { HEADER_BYTES_MAX } from "./snapshot/head.ts";
import { KIND_BYTES, writeKind } from "./snapshot/kind.ts";

/** @returns the bytes that a snapshot on this flash has for a state */
export function stateLimitBytes(flash: Flash, limits: Limits): number {
	return new Layout(flash, snapshotSectors(flash, limits)).snapshotCapacity() - HEADER_BYTES_MAX;
}

function checkFit(name: string, bytes: number, most: number): void {
	if (bytes > most)
		throw new RangeError(
			`${name} is ${bytes}, and this profile allows ${most}. Make it smaller, or choose a larger profile (docs/state-machine.md)`,
		);
}

/**
 * @returns a new state machine for a description, and any other as it is
 * @throws RangeError if the description does not fit the limits
 */
export function machineOf(given: MachineDescription | StateMachine, limits: Limits, flash: Flash): StateMachine {
	if ("stateHash" in given) return given;
	const description = defineMachine(given);
	checkFit("stateBytes", description.stateBytes, stateLimitBytes(flash, limits));
	checkFit("commandBytes", description.commandBytes, limits.commandBytes);
	return new DescribedMachine(description);
}

/** A checksum notices each change within 32 bits. So another `kind`, or another `stateBytes`, gives another result. */
function kindOf({ kind, stateBytes }: MachineDescription): number {
	const bytes = new Uint8Array(2 * KIND_BYTES);
	return crc32c(0, bytes, 0, writeKind(bytes, writeKind(bytes, 0, kind), stateBytes)) || 1;
}

/** Other reasons would tell a client something about the cluster, such as that the outcome is unknown. */
function reasonOf(result: unknown): number {
	if (result === undefined || result === DONE) return DONE;
	const isKnown = result === CONFLICT || result === FORBIDDEN || result === KEY_NOT_FOUND || result === NO_SPACE;
	return isKnown ? result : BAD_REQUEST;
}

export class DescribedMachine implements SlicedMachine {
	readonly kind: number;
	appliedIndex = 0;
	/** Counts the commands that were not refused. */
	revision = 0;
	/** Counts how often a snapshot has replaced the state. */
	loads = 0;
	isWritten = true;
	isRead = false;
	/** True to end the node's turn after each change, so that a program can look at every state. */
	isWatched = false;
	readonly work = new Work();
	readonly bytes: Uint8Array;
	readonly state: DataView;
	readonly answer: Uint8Array;
	private readonly answerView: DataView;
	private readonly command: Uint8Array;
	private readonly commandView: DataView;
	private readonly description: MachineDescription;
	private readonly reply = new Reply();
	/** The bytes of the state that the snapshot under way has so far. A node may write one while it verifies another. */
	private writtenBytes = 0;
	private readBytes = 0;
	private isLoading = false;

	constructor(description: MachineDescription) {
		this.description = description;
		this.kind = kindOf(description);
		this.bytes = new Uint8Array(description.stateBytes);
		this.state = new DataView(this.bytes.buffer);
		this.command = new Uint8Array(description.commandBytes);
		this.commandView = new DataView(this.command.buffer);
		this.answer = new Uint8Array(description.answerBytes ?? 0);
		this.answerView = new DataView(this.answer.buffer);
		this.reply.answer = this.answer;
	}

	check(bytes: Uint8Array, offset: number, length: number): number {
		if (length > this.command.length) return REQUEST_TOO_LARGE;
		return this.operationOf(length > 0 ? bytes[offset] : 0) === undefined ? BAD_REQUEST : DONE;
	}

	private operationOf(firstByte: number): MachineFunction | undefined {
		const { apply } = this.description;
		return typeof apply === "function" ? apply : apply[firstByte];
	}

	/** Prepares the arguments of the description's functions. */
	private take(bytes: Uint8Array, offset: number, length: number): void {
		copy(this.command, 0, bytes, offset, length);
		this.command.fill(0, length);
		this.answer.fill(0);
	}

	apply(index: number, type: number, bytes: Uint8Array, offset: number, length: number): Reply {
		let reason = DONE;
		if (type === ENTRY_COMMAND) {
			// Another version of the program may have accepted it. To cut or refuse it would give this member another state.
			if (length > this.command.length)
				throw new RangeError(`a committed command has ${length} bytes: run a program whose commandBytes allows that`);
			this.take(bytes, offset, length);
			const operation = this.operationOf(this.command[0]);
			if (operation === undefined)
				throw new RangeError(`a committed command begins with ${this.command[0]}: run a program that applies it`);
			reason = reasonOf(operation(this.state, this.commandView, this.answerView));
			if (reason === DONE) this.revision++;
			if (reason === DONE && this.isWatched) this.work.left = 0;
		}
		this.appliedIndex = index;
		this.reply.set(reason, this.revision);
		return this.reply;
	}

	query(bytes: Uint8Array, offset: number, length: number, target: Uint8Array): number {
		const { answer, description } = this;
		if (description.query === undefined) return -BAD_REQUEST;
		if (length > this.command.length) return -REQUEST_TOO_LARGE;
		this.take(bytes, offset, length);
		try {
			const reason = reasonOf(description.query(this.state, this.commandView, this.answerView));
			if (reason !== DONE) return -reason;
		} catch {
			// The client would ask each new leader in turn, and stop it too.
			return -BAD_REQUEST;
		}
		copy(target, 0, answer, 0, answer.length);
		return answer.length;
	}

	stateHash(): number {
		return crc32c(this.revision >>> 0, this.bytes, 0, this.bytes.length);
	}

	clear(): void {
		this.bytes.fill(0);
		this.revision = 0;
		this.loads++;
	}

	stateBytesMax(): number {
		return this.bytes.length;
	}

	beginWriting(integers: Float64Array): void {
		integers[0] = this.revision;
		this.writtenBytes = 0;
		this.isWritten = false;
	}

	writeItems(target: Uint8Array, offset: number, limit: number): number {
		const length = Math.min(limit - offset, this.bytes.length - this.writtenBytes);
		copy(target, offset, this.bytes, this.writtenBytes, length);
		this.writtenBytes += length;
		this.isWritten = this.writtenBytes === this.bytes.length;
		return offset + length;
	}

	beginReading(load: boolean, integers: Float64Array): boolean {
		if (load) this.revision = integers[0];
		this.isLoading = load;
		this.readBytes = 0;
		this.isRead = false;
		return true;
	}

	readItems(bytes: Uint8Array, offset: number, end: number): number {
		const length = Math.min(end - offset, this.bytes.length - this.readBytes);
		if (this.isLoading) copy(this.bytes, this.readBytes, bytes, offset, length);
		this.readBytes += length;
		this.isRead = this.readBytes === this.bytes.length;
		return offset + length;
	}
}
