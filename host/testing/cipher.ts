/**
 * The port `Cipher` for simulated boards. It produces the same bytes as platform/node/drivers/cipher.ts, but faster.
 * OpenSSL's CCM needs a new context for each frame, which would take most of a simulation's time. So this file builds
 * CCM (RFC 3610) on the block function of aes.ts. It does not run in constant time: never use it for real keys.
 */
import { hash } from "node:crypto";
import { type Cipher, KEY_BYTES, NONCE_BYTES, SEAL_TAG_BYTES } from "../../core/ports.ts";
import { check, compare, copy } from "../../core/twin/ranges.ts";
import { NODE_CIPHER } from "../../platform/node/drivers/cipher.ts";
import { encrypt, roundKeysOf } from "./aes.ts";

const BLOCK_BYTES = 16;
const PAD_BYTES = 64;
const HASH_BYTES = 32;
const KEYS_MAX = 256;
const KEPT_BYTES = 127;
/** The flag bytes of CCM's blocks. They encode a two-byte length field, an eight-byte tag, and associated data. */
const COUNTER_FLAGS = 0x01;
const TAG_FLAGS = 0x19;
const HEAD_FLAG = 0x40;

/** A block is four little-endian words. */
const mac = new Int32Array(4);
const stream = new Int32Array(4);

function wordAt(bytes: Uint8Array, at: number): number {
	return bytes[at] | (bytes[at + 1] << 8) | (bytes[at + 2] << 16) | (bytes[at + 3] << 24);
}

function byteOf(block: Int32Array, at: number): number {
	return block[at >> 2] >> (8 * (at & 3));
}

/** @returns the two big-endian bytes of a number, as the low half of a word */
function halfOf(number: number): number {
	return (number >> 8) | ((number & 0xff) << 8);
}

/** The round keys, by the first bits of their key. */
const keys = new Map<number, Int32Array>();

function keyAt(bytes: Uint8Array, offset: number): Int32Array {
	const name = wordAt(bytes, offset) >> 2;
	let key = keys.get(name);
	for (let i = 0; i < 4; i++) if (key !== undefined && key[i] !== wordAt(bytes, offset + 4 * i)) key = undefined;
	if (key !== undefined) return key;
	if (keys.size === KEYS_MAX) keys.clear();
	key = roundKeysOf(bytes.subarray(offset, offset + KEY_BYTES));
	keys.set(name, key);
	return key;
}

/** Encrypts a block that consists of the flags, the nonce and a number. */
function begin(key: Int32Array, block: Int32Array, flags: number, frame: Uint8Array, nonce: number, n: number): void {
	block[0] = flags | (wordAt(frame, nonce) << 8);
	block[1] = wordAt(frame, nonce + 3);
	block[2] = wordAt(frame, nonce + 7);
	block[3] = (wordAt(frame, nonce + 9) >>> 16) | (halfOf(n) << 16);
	encrypt(key, block);
}

/** Adds bytes to the MAC, padded to whole blocks. @param filled the bytes that the first block has already */
function absorb(key: Int32Array, bytes: Uint8Array, offset: number, length: number, filled: number): void {
	for (let i = 0; i < length;) {
		const at = (filled + i) & (BLOCK_BYTES - 1);
		const isWord = (at & 3) === 0 && i + 4 <= length;
		mac[at >> 2] ^= isWord ? wordAt(bytes, offset + i) : bytes[offset + i] << (8 * (at & 3));
		i += isWord ? 4 : 1;
		if ((filled + i) % BLOCK_BYTES === 0 || i === length) encrypt(key, mac);
	}
}

/** A short frame that was sealed lately. Its receiver runs in the same process, and need not compute its text again. */
interface Sealed {
	key: Int32Array | null;
	shape: number;
	readonly frame: Uint8Array;
	readonly text: Uint8Array;
}

/** A ring of the latest frames. */
const sealed = Array.from(
	{ length: 64 },
	(): Sealed => ({ key: null, shape: 0, frame: new Uint8Array(KEPT_BYTES), text: new Uint8Array(KEPT_BYTES) }),
);

let newest = 0;
/** By two bytes of a tag: where its frame is in the ring. */
const indexes = new Uint8Array(2 ** 16);

/** @returns one number for the layout of a frame; 0 for one that is not kept */
function shapeOf(headBytes: number, nonce: number, at: number, length: number): number {
	const isKept = at + length + SEAL_TAG_BYTES <= KEPT_BYTES && Math.max(headBytes, nonce + NONCE_BYTES) <= at;
	return isKept ? (headBytes << 21) | (nonce << 14) | (at << 7) | length : 0;
}

/** What HMAC (RFC 2104) hashes: a padded key, and behind it the message or the inner hash. */
const inner = new Uint8Array(PAD_BYTES + KEPT_BYTES);
const outer = new Uint8Array(PAD_BYTES + HASH_BYTES);

/** The hash comes as a string, because a new buffer would take longer than the hashing. */
function writeHash(bytes: Uint8Array, target: Uint8Array, at: number, length: number): void {
	const digest = hash("sha256", bytes, "binary");
	for (let i = 0; i < length; i++) target[at + i] = digest.charCodeAt(i);
}

export const QUICK_CIPHER: Cipher = {
	...NODE_CIPHER,

	authenticate(key, bytes, offset, length, target, at, tagBytes) {
		if (key.length > PAD_BYTES || length > KEPT_BYTES)
			return NODE_CIPHER.authenticate(key, bytes, offset, length, target, at, tagBytes);
		for (let i = 0; i < PAD_BYTES; i++) {
			const byte = i < key.length ? key[i] : 0;
			inner[i] = byte ^ 0x36;
			outer[i] = byte ^ 0x5c;
		}
		copy(inner, PAD_BYTES, bytes, offset, length);
		check(target, at, tagBytes);
		writeHash(inner.subarray(0, PAD_BYTES + length), outer, PAD_BYTES, HASH_BYTES);
		return writeHash(outer, target, at, tagBytes);
	},

	equals: (a, aOffset, b, bOffset, length) => compare(a, aOffset, length, b, bOffset, length) === 0,

	seal(keyBytes, keyOffset, target, headBytes, nonce, at, source, offset, length) {
		const key = keyAt(keyBytes, keyOffset);
		begin(key, mac, TAG_FLAGS | (headBytes === 0 ? 0 : HEAD_FLAG), target, nonce, length);
		mac[0] ^= halfOf(headBytes);
		absorb(key, target, 0, headBytes, 2);
		absorb(key, source, offset, length, 0);
		begin(key, stream, COUNTER_FLAGS, target, nonce, 0);
		for (let i = 0; i < SEAL_TAG_BYTES; i++) target[at + length + i] = byteOf(mac, i) ^ byteOf(stream, i);
		for (let i = 0; i < length; i++) {
			if (i % BLOCK_BYTES === 0) begin(key, stream, COUNTER_FLAGS, target, nonce, 1 + i / BLOCK_BYTES);
			target[at + i] = source[offset + i] ^ byteOf(stream, i % BLOCK_BYTES);
		}
		const shape = shapeOf(headBytes, nonce, at, length);
		if (shape === 0) return;
		newest = (newest + 1) % sealed.length;
		indexes[wordAt(target, at + length) >>> 16] = newest;
		const kept = sealed[newest];
		const { frame, text } = kept;
		kept.key = key;
		kept.shape = shape;
		for (let i = 0, end = at + length + SEAL_TAG_BYTES; i < end; i++) frame[i] = target[i];
		for (let i = 0; i < length; i++) text[i] = source[offset + i];
	},

	open(keyBytes, keyOffset, bytes, headBytes, nonce, at, length, to) {
		const { frame, key, shape, text } = sealed[indexes[wordAt(bytes, at + length) >>> 16]];
		let isKept = key === keyAt(keyBytes, keyOffset) && shape === shapeOf(headBytes, nonce, at, length);
		for (let i = 0, end = at + length + SEAL_TAG_BYTES; isKept && i < end; i++) isKept = frame[i] === bytes[i];
		if (!isKept) return NODE_CIPHER.open(keyBytes, keyOffset, bytes, headBytes, nonce, at, length, to);
		for (let i = 0; i < length; i++) bytes[to + i] = text[i];
		return true;
	},
};
