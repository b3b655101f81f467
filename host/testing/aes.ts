/**
 * The block function of AES-128 (FIPS 197) for cipher.ts. It has one table of 1 KB, and unlike the library's
 * own it allocates nothing. It does not run in constant time: never use it for real keys.
 */
import { unsafe as aes } from "@noble/ciphers/aes.js";

/** The index of the last round's key. */
const LAST_KEY = 40;

export function roundKeysOf(key: Uint8Array): Int32Array {
	return Int32Array.from(aes.expandKeyLE(key));
}

/** For each byte: its SubBytes, times the column (2, 1, 1, 3) of MixColumns. */
const TABLE = Int32Array.from({ length: 256 }, (_, byte) => {
	// The key schedule applies SubBytes to a key's last word, and adds the first, which is zero here.
	const once = roundKeysOf(new Uint8Array(16).fill(byte, 12))[4] >>> 24;
	const twice = (once << 1) ^ (once & 0x80 ? 0x11b : 0);
	return twice | (once << 8) | (once << 16) | ((twice ^ once) << 24);
});

/** @returns a column after a round, which takes one row from each of four columns */
function mixed(a: number, b: number, c: number, d: number): number {
	const x = TABLE[(b >> 8) & 0xff];
	const y = TABLE[(c >> 16) & 0xff];
	const z = TABLE[d >>> 24];
	return TABLE[a & 0xff] ^ ((x << 8) | (x >>> 24)) ^ ((y << 16) | (y >>> 16)) ^ ((z << 24) | (z >>> 8));
}

/** The last round has no MixColumns. */
function unmixed(a: number, b: number, c: number, d: number): number {
	const low = ((TABLE[a & 0xff] >> 8) & 0xff) | (TABLE[(b >> 8) & 0xff] & 0xff00);
	return low | (TABLE[(c >> 16) & 0xff] & 0xff0000) | ((TABLE[d >>> 24] >> 8) << 24);
}

/** Encrypts four little-endian words in place. */
export function encrypt(keys: Int32Array, block: Int32Array): void {
	let a = block[0] ^ keys[0];
	let b = block[1] ^ keys[1];
	let c = block[2] ^ keys[2];
	let d = block[3] ^ keys[3];
	for (let at = 4; at < LAST_KEY; at += 4) {
		const nextA = mixed(a, b, c, d) ^ keys[at];
		const nextB = mixed(b, c, d, a) ^ keys[at + 1];
		const nextC = mixed(c, d, a, b) ^ keys[at + 2];
		d = mixed(d, a, b, c) ^ keys[at + 3];
		a = nextA;
		b = nextB;
		c = nextC;
	}
	block[0] = unmixed(a, b, c, d) ^ keys[LAST_KEY];
	block[1] = unmixed(b, c, d, a) ^ keys[LAST_KEY + 1];
	block[2] = unmixed(c, d, a, b) ^ keys[LAST_KEY + 2];
	block[3] = unmixed(d, a, b, c) ^ keys[LAST_KEY + 3];
}
