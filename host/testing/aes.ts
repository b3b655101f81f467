/**
 * Encrypts one block with AES-128 (FIPS 197), for simulated boards only: its tables make its time depend on the key.
 * For the short frames of a cluster, a call into OpenSSL costs several times as much as this.
 */
const ROUNDS = 10;

/** Multiplies by 2 in the field of AES. */
function doubled(byte: number): number {
	return (byte << 1) ^ (byte & 0x80 ? 0x11b : 0);
}

function substitutions(): Uint8Array {
	const powers = [1];
	for (let at = 0; at < 255; at++) powers.push(powers[at] ^ doubled(powers[at]));
	return Uint8Array.from({ length: 256 }, (_, byte) => {
		const inverse = byte && powers[255 - powers.indexOf(byte)];
		const sum = inverse ^ (inverse << 1) ^ (inverse << 2) ^ (inverse << 3) ^ (inverse << 4);
		return sum ^ (sum >> 8) ^ 0x63;
	});
}

const S = substitutions();
/** SubBytes and MixColumns, for a byte in each of the four rows. */
const [T0, T1, T2, T3] = [0, 8, 16, 24].map((bits) =>
	Int32Array.from(S, (byte) => {
		const column = (doubled(byte) * 0x01000001) ^ (byte * 0x010101);
		return (column >>> bits) | (column << (32 - bits));
	}),
);

function substituted(a: number, b: number, c: number, d: number): number {
	return (S[a >>> 24] << 24) | (S[(b >> 16) & 255] << 16) | (S[(c >> 8) & 255] << 8) | S[d & 255];
}

/** @param key four big-endian words @returns the round keys, which begin with those words */
export function expand(key: readonly number[]): Int32Array {
	const words = new Int32Array(4 * (ROUNDS + 1));
	words.set(key);
	for (let at = 4, constant = 1; at < words.length; at += 4, constant = doubled(constant)) {
		const rotated = (words[at - 1] << 8) | (words[at - 1] >>> 24);
		words[at] = words[at - 4] ^ substituted(rotated, rotated, rotated, rotated) ^ (constant << 24);
		for (let next = at + 1; next < at + 4; next++) words[next] = words[next - 4] ^ words[next - 1];
	}
	return words;
}

/** Encrypts a block of four big-endian words in place. */
export function encrypt(keys: Int32Array, block: Int32Array): void {
	let a = block[0] ^ keys[0];
	let b = block[1] ^ keys[1];
	let c = block[2] ^ keys[2];
	let d = block[3] ^ keys[3];
	for (let at = 4; at < 4 * ROUNDS; at += 4) {
		const nextA = T0[a >>> 24] ^ T1[(b >> 16) & 255] ^ T2[(c >> 8) & 255] ^ T3[d & 255] ^ keys[at];
		const nextB = T0[b >>> 24] ^ T1[(c >> 16) & 255] ^ T2[(d >> 8) & 255] ^ T3[a & 255] ^ keys[at + 1];
		const nextC = T0[c >>> 24] ^ T1[(d >> 16) & 255] ^ T2[(a >> 8) & 255] ^ T3[b & 255] ^ keys[at + 2];
		d = T0[d >>> 24] ^ T1[(a >> 16) & 255] ^ T2[(b >> 8) & 255] ^ T3[c & 255] ^ keys[at + 3];
		a = nextA;
		b = nextB;
		c = nextC;
	}
	block[0] = substituted(a, b, c, d) ^ keys[40];
	block[1] = substituted(b, c, d, a) ^ keys[41];
	block[2] = substituted(c, d, a, b) ^ keys[42];
	block[3] = substituted(d, a, b, c) ^ keys[43];
}
