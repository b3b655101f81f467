/**
 * A state machine of one's own: boards count the presses of their buttons together, and all show the sum on eight LEDs.
 *
 * A command has three bytes: a board, from 0 to 15, and how often its button was pressed so far. So if a command ends
 * with OUTCOME_UNKNOWN, the board's next one makes up for it.
 */
import { BAD_REQUEST, crc32c, DONE, ENTRY_COMMAND, Reply, type StateMachine } from "balsa/core";

const BOARDS = 16;
export const COMMAND_BYTES = 3;

export class Counter implements StateMachine {
	/** Any number that no other state machine has: here "LEDs" in ASCII. */
	readonly kind = 0x4c454473;
	appliedIndex = 0;
	isWritten = true;
	isRead = false;
	private isLoading = false;
	private readonly presses = new Uint16Array(BOARDS);
	/** The same memory as bytes: they are the state in a snapshot. */
	private readonly bytes = new Uint8Array(this.presses.buffer);
	private readonly reply = new Reply();

	/** All presses. */
	get revision(): number {
		let sum = 0;
		for (let board = 0; board < BOARDS; board++) sum += this.presses[board];
		return sum;
	}

	/** The LEDs that are on, one bit for each. */
	get pattern(): number {
		return this.revision & 0xff;
	}

	check(bytes: Uint8Array, offset: number, length: number): number {
		return length === COMMAND_BYTES && bytes[offset] < BOARDS ? DONE : BAD_REQUEST;
	}

	apply(index: number, type: number, bytes: Uint8Array, offset: number): Reply {
		this.appliedIndex = index;
		if (type === ENTRY_COMMAND) {
			const count = bytes[offset + 1] + bytes[offset + 2] * 0x100;
			if (count > this.presses[bytes[offset]]) this.presses[bytes[offset]] = count;
		}
		this.reply.set(DONE, this.revision);
		return this.reply;
	}

	/** Answers how often a board's button was pressed: a board asks it after a start. */
	query(bytes: Uint8Array, offset: number, length: number, target: Uint8Array): number {
		if (length !== 1 || bytes[offset] >= BOARDS) return -BAD_REQUEST;
		target[0] = this.presses[bytes[offset]] & 0xff;
		target[1] = this.presses[bytes[offset]] >> 8;
		return 2;
	}

	stateHash(): number {
		return crc32c(0, this.bytes, 0, this.bytes.length);
	}

	clear(): void {
		this.presses.fill(0);
	}

	stateBytesMax(): number {
		return this.bytes.length;
	}

	beginWriting(): void {
		this.isWritten = false;
	}

	writeItems(target: Uint8Array, offset: number, limit: number): number {
		if (offset + this.bytes.length > limit) return offset;
		target.set(this.bytes, offset);
		this.isWritten = true;
		return offset + this.bytes.length;
	}

	beginReading(load: boolean): boolean {
		this.isLoading = load;
		this.isRead = false;
		return true;
	}

	readItems(bytes: Uint8Array, offset: number, end: number): number {
		if (offset + this.bytes.length > end) return offset;
		if (this.isLoading) this.bytes.set(bytes.subarray(offset, offset + this.bytes.length));
		this.isRead = true;
		return offset + this.bytes.length;
	}
}
