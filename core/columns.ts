/**
 * Typed arrays of one length, in one buffer. On XS, an array with a buffer of its own needs three slots and eight bytes
 * more, and a node has hundreds of arrays.
 */
import { assert } from "./assert";

export class Columns {
	private readonly buffer: ArrayBuffer;
	private readonly length: number;
	private at = 0;

	/**
	 * @param length elements of each array
	 * @param bytes of an element of each array together; take the arrays with the widest elements first
	 */
	constructor(length: number, bytes: number) {
		this.buffer = new ArrayBuffer(length * bytes);
		this.length = length;
	}

	/** @param each elements of the array for each element of the others */
	float64(each = 1): Float64Array {
		return new Float64Array(this.buffer, this.take(8 * each), each * this.length);
	}

	uint32(): Uint32Array {
		return new Uint32Array(this.buffer, this.take(4), this.length);
	}

	/** @param each as for `float64` */
	uint16(each = 1): Uint16Array {
		return new Uint16Array(this.buffer, this.take(2 * each), each * this.length);
	}

	uint8(): Uint8Array {
		return new Uint8Array(this.buffer, this.take(1), this.length);
	}

	/** @returns where the next array begins, whose elements have `bytes` */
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
