/**
 * The port `Cipher` for simulated boards. It produces the same bytes as platform/node/drivers/cipher.ts, but faster.
 * OpenSSL's CCM needs a new context for each frame, which would take half of a simulation's time. So this file builds
 * CCM (RFC 3610) from two long-lived contexts. It does not run in constant time: never use it for real keys.
 */
import { type Cipher as Context, createCipheriv } from "node:crypto";
import { type Cipher, KEY_BYTES, NONCE_BYTES, SEAL_TAG_BYTES } from "../../core/ports";
import { NODE_CIPHER } from "../../platform/node/drivers/cipher";

const BLOCK_BYTES = 16;
const KEYS_MAX = 256;
const KEPT_BYTES = 127;
/** The flag bytes of CCM's blocks. They encode a two-byte length field, an eight-byte tag, and associated data. */
const COUNTER_FLAGS = 0x01;
const TAG_FLAGS = 0x19;
const HEAD_FLAG = 0x40;

function padded(bytes: number): number {
	return Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES;
}

function blocksOf(bytes: number): Buffer {
	return Buffer.allocUnsafe(padded(bytes)).fill(0);
}

function writeBlock(blocks: Buffer, at: number, flags: number, frame: Uint8Array, nonce: number, number: number): void {
	blocks[at] = flags;
	for (let i = 0; i < NONCE_BYTES; i++) blocks[at + 1 + i] = frame[nonce + i];
	blocks.writeUInt16BE(number, at + 1 + NONCE_BYTES);
}

class Key {
	readonly bytes: Uint8Array;
	private readonly ecb: Context;
	private readonly cbc: Context;
	/**
	 * The last block that `cbc` has produced. CBC chains it into the next block, so each new message cancels it first.
	 */
	private chain: Uint8Array = new Uint8Array(BLOCK_BYTES);

	constructor(bytes: Uint8Array) {
		this.bytes = bytes;
		this.ecb = createCipheriv("aes-128-ecb", bytes, null);
		this.cbc = createCipheriv("aes-128-cbc", bytes, this.chain);
	}

	/** @returns the key stream: a block for the tag, and then those for the text */
	stream(frame: Uint8Array, nonce: number, length: number): Buffer {
		const blocks = blocksOf(BLOCK_BYTES + length);
		for (let at = 0; at < blocks.length; at += BLOCK_BYTES)
			writeBlock(blocks, at, COUNTER_FLAGS, frame, nonce, at / BLOCK_BYTES);
		return this.ecb.update(blocks);
	}

	/** @returns the tag before its encryption */
	mac(
		frame: Uint8Array,
		headBytes: number,
		nonce: number,
		text: Uint8Array,
		offset: number,
		length: number,
	): Uint8Array {
		const textAt = BLOCK_BYTES + (headBytes === 0 ? 0 : padded(2 + headBytes));
		const blocks = blocksOf(textAt + length);
		writeBlock(blocks, 0, TAG_FLAGS | (headBytes === 0 ? 0 : HEAD_FLAG), frame, nonce, length);
		if (headBytes > 0) blocks.writeUInt16BE(headBytes, BLOCK_BYTES);
		for (let i = 0; i < headBytes; i++) blocks[BLOCK_BYTES + 2 + i] = frame[i];
		for (let i = 0; i < length; i++) blocks[textAt + i] = text[offset + i];
		for (let i = 0; i < BLOCK_BYTES; i++) blocks[i] ^= this.chain[i];
		this.chain = this.cbc.update(blocks).subarray(-BLOCK_BYTES);
		return this.chain;
	}
}

function isAt(part: Uint8Array, bytes: Uint8Array, offset: number, length: number): boolean {
	for (let i = 0; i < length; i++) if (part[i] !== bytes[offset + i]) return false;
	return true;
}

function wordAt(bytes: Uint8Array, at: number): number {
	return (bytes[at] << 16) | (bytes[at + 1] << 8) | bytes[at + 2];
}

/** By their first bytes. */
const keys = new Map<number, Key>();

function keyAt(bytes: Uint8Array, offset: number): Key {
	const known = keys.get(wordAt(bytes, offset));
	if (known !== undefined && isAt(known.bytes, bytes, offset, KEY_BYTES)) return known;
	if (keys.size === KEYS_MAX) keys.clear();
	const key = new Key(Uint8Array.from(bytes.subarray(offset, offset + KEY_BYTES)));
	keys.set(wordAt(bytes, offset), key);
	return key;
}

/** A short frame that was sealed lately. Its receiver runs in the same process, and need not compute its text again. */
class Sealed {
	private key: Key | null = null;
	private shape = 0;
	private readonly frame = new Uint8Array(KEPT_BYTES);
	private readonly text = new Uint8Array(KEPT_BYTES);

	keep(
		key: Key,
		shape: number,
		frame: Uint8Array,
		end: number,
		text: Uint8Array,
		offset: number,
		length: number,
	): void {
		this.key = key;
		this.shape = shape;
		for (let i = 0; i < end; i++) this.frame[i] = frame[i];
		for (let i = 0; i < length; i++) this.text[i] = text[offset + i];
	}

	/** @returns null unless each byte of the frame is the same */
	textOf(key: Key, shape: number, frame: Uint8Array, end: number): Uint8Array | null {
		return key === this.key && shape === this.shape && isAt(this.frame, frame, 0, end) ? this.text : null;
	}
}

/** By the first byte of their tag. */
const sealed = Array.from({ length: 256 }, () => new Sealed());

/** @returns one number for the layout of a frame; 0 for one that is not kept */
function shapeOf(headBytes: number, nonce: number, at: number, length: number): number {
	const isKept = at + length + SEAL_TAG_BYTES <= KEPT_BYTES && Math.max(headBytes, nonce + NONCE_BYTES) <= at;
	return isKept ? (headBytes << 21) | (nonce << 14) | (at << 7) | length : 0;
}

export const QUICK_CIPHER: Cipher = {
	...NODE_CIPHER,

	seal(keyBytes, keyOffset, target, headBytes, nonce, at, source, offset, length) {
		const key = keyAt(keyBytes, keyOffset);
		const stream = key.stream(target, nonce, length);
		const tag = key.mac(target, headBytes, nonce, source, offset, length);
		for (let i = 0; i < length; i++) target[at + i] = source[offset + i] ^ stream[BLOCK_BYTES + i];
		for (let i = 0; i < SEAL_TAG_BYTES; i++) target[at + length + i] = tag[i] ^ stream[i];
		const shape = shapeOf(headBytes, nonce, at, length);
		if (shape !== 0)
			sealed[target[at + length]].keep(key, shape, target, at + length + SEAL_TAG_BYTES, source, offset, length);
	},

	open(keyBytes, keyOffset, bytes, headBytes, nonce, at, length, to) {
		const key = keyAt(keyBytes, keyOffset);
		const shape = shapeOf(headBytes, nonce, at, length);
		const text = sealed[bytes[at + length]].textOf(key, shape, bytes, at + length + SEAL_TAG_BYTES);
		if (text !== null) {
			for (let i = 0; i < length; i++) bytes[to + i] = text[i];
			return true;
		}
		const stream = key.stream(bytes, nonce, length);
		for (let i = 0; i < length; i++) stream[BLOCK_BYTES + i] ^= bytes[at + i];
		const tag = key.mac(bytes, headBytes, nonce, stream, BLOCK_BYTES, length);
		for (let i = 0; i < SEAL_TAG_BYTES; i++) if ((tag[i] ^ stream[i]) !== bytes[at + length + i]) return false;
		for (let i = 0; i < length; i++) bytes[to + i] = stream[BLOCK_BYTES + i];
		return true;
	},
};
