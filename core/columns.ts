/**
 * Cuts several typed arrays of the same length, the columns of a table, out of one buffer. This saves RAM: on XS, an
 * array with its own buffer needs three more heap slots and eight more bytes, and a node has hundreds of arrays.
 */
import { assert } from "./assert.ts";

export class Columns {
	private readonly buffer: ArrayBuffer;
	private readonly length: number;
	private at = 0;

	/**
	 * Allocates the buffer. Take the arrays with the widest elements first, so that all of them are aligned.
	 * @param length rows of the table, which is the length of each array
	 * @param bytes size of one row: the element sizes of all arrays added up
	 */
	constructor(length: number, bytes: number) {
		this.buffer = new ArrayBuffer(length * bytes);
		this.length = length;
	}

	/**
	 * Takes the next array.
	 * @param each elements for each row
	 */
	float64(each = 1): Float64Array {
		return new Float64Array(this.buffer, this.take(8 * each), each * this.length);
	}

	uint32(each = 1): Uint32Array {
		return new Uint32Array(this.buffer, this.take(4 * each), each * this.length);
	}

	/** Use it for masks of 32 bits. XS makes a double of an unsigned word whose highest bit is set. */
	int32(): Int32Array {
		return new Int32Array(this.buffer, this.take(4), this.length);
	}

	/**
	 * Takes the next array.
	 * @param each elements for each row
	 */
	uint16(each = 1): Uint16Array {
		return new Uint16Array(this.buffer, this.take(2 * each), each * this.length);
	}

	uint8(each = 1): Uint8Array {
		return new Uint8Array(this.buffer, this.take(each), each * this.length);
	}

	/**
	 * Reserves the next array, which has `bytes` for each row.
	 * @returns its offset in the buffer
	 */
	private take(bytes: number): number {
		const start = this.at;
		this.at += this.length * bytes;
		return start;
	}

	/** Asserts that all arrays were taken. */
	end(): void {
		assert(this.at === this.buffer.byteLength, "the columns have another width than their buffer");
	}
}
