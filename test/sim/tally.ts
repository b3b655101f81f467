/**
 * A state machine of one's own that counts its commands, so that each copy shows. It answers as a store with one key
 * would, to which each command puts its name. So the simulator's checker can judge its history.
 */
import { crc32c } from "../../core/bytes.ts";
import { ENTRY_COMMAND } from "../../core/entry.ts";
import { BAD_REQUEST, DONE } from "../../core/reasons.ts";
import { Reply } from "../../core/reply.ts";
import type { StateMachine } from "../../core/state-machine.ts";

/** By profile, as docs/state-machine.md has promised it since 0.8.0. */
export const STATE_BYTES_MAX = { S: 19_785, A: 23_881, M: 44_361 };
export const NAME_BYTES = 4;
/** A name, and the reason with which `apply` replies. The rest of a command is padding. */
const COMMAND_BYTES_MIN = NAME_BYTES + 1;
const ITEM_BYTES = 1000;

export function commandOf(name: number, reason = DONE, length = COMMAND_BYTES_MIN): Uint8Array {
	const bytes = new Uint8Array(length).fill(name);
	new DataView(bytes.buffer).setUint32(0, name);
	bytes[NAME_BYTES] = reason;
	return bytes;
}

export class Tally implements StateMachine {
	readonly kind = 0x54616c79;
	appliedIndex = 0;
	revision = 0;
	/** How many commands were refused. */
	refused = 0;
	/** The checksum of all commands, which shows a byte too many or too few. */
	checksum = 0;
	/** The last command's name, and then padding. */
	readonly bytes: Uint8Array;
	private written = 0;
	private read = 0;
	private isLoading = false;
	private readonly reply = new Reply();

	constructor(stateBytes = NAME_BYTES) {
		this.bytes = new Uint8Array(stateBytes);
	}

	check(_bytes: Uint8Array, _offset: number, length: number): number {
		return length >= COMMAND_BYTES_MIN ? DONE : BAD_REQUEST;
	}

	apply(index: number, type: number, bytes: Uint8Array, offset: number, length: number): Reply {
		const { reply } = this;
		this.appliedIndex = index;
		reply.set(type === ENTRY_COMMAND ? bytes[offset + NAME_BYTES] : DONE, this.revision);
		if (type !== ENTRY_COMMAND) return reply;
		this.checksum = crc32c(this.checksum, bytes, offset, length);
		if (reply.reason !== DONE) this.refused++;
		else {
			this.bytes.set(bytes.subarray(offset, offset + NAME_BYTES));
			reply.revision = reply.modRevision = reply.version = ++this.revision;
			reply.createRevision = 1;
		}
		return reply;
	}

	/** Answers with the last name, or refuses with the question's byte. */
	query(bytes: Uint8Array, offset: number, _length: number, target: Uint8Array): number {
		target.set(this.bytes.subarray(0, NAME_BYTES));
		return -bytes[offset] || NAME_BYTES;
	}

	stateHash(): number {
		return crc32c(this.checksum, this.bytes, 0, this.bytes.length);
	}

	clear(): void {
		this.revision = this.refused = this.checksum = 0;
		this.bytes.fill(0);
	}

	stateBytesMax(): number {
		return this.bytes.length;
	}

	get isWritten(): boolean {
		return this.written === this.bytes.length;
	}

	get isRead(): boolean {
		return this.read === this.bytes.length;
	}

	beginWriting(integers: Float64Array): void {
		integers.set([this.revision, this.checksum, 0, this.refused]);
		this.written = 0;
	}

	writeItems(target: Uint8Array, offset: number, limit: number): number {
		const item = this.bytes.subarray(this.written, this.written + ITEM_BYTES);
		if (offset + item.length > limit) return offset;
		target.set(item, offset);
		this.written += item.length;
		return offset + item.length;
	}

	beginReading(load: boolean, integers: Float64Array): boolean {
		if (load) [this.revision, this.checksum, , this.refused] = integers;
		this.isLoading = load;
		this.read = 0;
		return true;
	}

	readItems(bytes: Uint8Array, offset: number, end: number): number {
		const length = Math.min(end - offset, this.bytes.length - this.read);
		if (this.isLoading) this.bytes.set(bytes.subarray(offset, offset + length), this.read);
		this.read += length;
		return offset + length;
	}
}
