/** Frames on a byte stream, in the format of QEMU's `-netdev stream`: each after its length as a big-endian u32. */

const LENGTH_BYTES = 4;

/**
 * Includes room for tags that a driver may add. A longer length means that the stream has lost its frame boundaries.
 */
export const STREAM_FRAME_BYTES_MAX = 2048;

export class FrameReader {
	/** The start of a frame that is not complete yet. */
	#rest: Buffer | undefined;
	readonly #take: (frame: Buffer) => void;

	/** @param take gets each frame, and may keep and change it */
	constructor(take: (frame: Buffer) => void) {
		this.#take = take;
	}

	/**
	 * @param chunk belongs to the reader from now on: frames are views of it
	 * @returns false if a length is invalid: then nothing after it can be understood
	 */
	push(chunk: Buffer): boolean {
		const bytes = this.#rest === undefined ? chunk : Buffer.concat([this.#rest, chunk]);
		let at = 0;
		while (at + LENGTH_BYTES <= bytes.length) {
			const length = bytes.readUInt32BE(at);
			if (length === 0 || length > STREAM_FRAME_BYTES_MAX) return false;
			const end = at + LENGTH_BYTES + length;
			if (end > bytes.length) break;
			this.#take(bytes.subarray(at + LENGTH_BYTES, end));
			at = end;
		}
		this.#rest = at < bytes.length ? bytes.subarray(at) : undefined;
		return true;
	}
}

/** @returns the frame after its length */
export function withLength(frame: Buffer): Buffer {
	const bytes = Buffer.allocUnsafe(LENGTH_BYTES + frame.length);
	bytes.writeUInt32BE(frame.length, 0);
	frame.copy(bytes, LENGTH_BYTES);
	return bytes;
}
