import {
	BAD_REQUEST,
	crc32c,
	DONE,
	ENTRY_COMMAND,
	NO_SPACE,
	Reply,
	type StateMachine,
} from "../../../host/exports/core.ts";

const ITEM_BYTES = 1400;

/** A state machine that grows, with the longest items: it appends each command to its bytes. */
export class Tape implements StateMachine {
	readonly kind = 7;
	appliedIndex = 0;
	/** Also the number of bytes in use. */
	revision = 0;
	readonly bytes: Uint8Array;
	private readonly reply = new Reply();
	private written = 0;
	private unread = 0;
	private isLoading = false;

	constructor(capacity: number) {
		this.bytes = new Uint8Array(capacity);
	}

	check(_bytes: Uint8Array, _offset: number, length: number): number {
		return length > 0 ? DONE : BAD_REQUEST;
	}

	apply(index: number, type: number, bytes: Uint8Array, offset: number, length: number): Reply {
		const fits = this.revision + length <= this.bytes.length;
		this.appliedIndex = index;
		if (type === ENTRY_COMMAND && fits) this.append(bytes, offset, length);
		this.reply.set(fits ? DONE : NO_SPACE, this.revision);
		return this.reply;
	}

	private append(bytes: Uint8Array, offset: number, length: number): void {
		this.bytes.set(bytes.subarray(offset, offset + length), this.revision);
		this.revision += length;
	}

	stateHash(): number {
		return crc32c(0, this.bytes, 0, this.revision);
	}

	clear(): void {
		this.revision = 0;
	}

	stateBytesMax(): number {
		return this.revision;
	}

	beginWriting(integers: Float64Array): void {
		integers[0] = this.revision;
		this.written = 0;
	}

	writeItems(target: Uint8Array, offset: number, limit: number): number {
		const length = Math.min(this.revision - this.written, ITEM_BYTES);
		if (offset + length > limit) return offset;
		target.set(this.bytes.subarray(this.written, this.written + length), offset);
		this.written += length;
		return offset + length;
	}

	get isWritten(): boolean {
		return this.written === this.revision;
	}

	beginReading(load: boolean, integers: Float64Array): boolean {
		this.isLoading = load;
		this.unread = integers[0];
		return this.unread <= this.bytes.length;
	}

	readItems(bytes: Uint8Array, offset: number, end: number): number {
		const length = Math.min(this.unread, ITEM_BYTES);
		if (offset + length > end) return offset;
		if (this.isLoading) this.append(bytes, offset, length);
		this.unread -= length;
		return offset + length;
	}

	get isRead(): boolean {
		return this.unread === 0;
	}
}
