/** What the port `Cipher` costs: sealing and opening a datagram, and the hashes of a handshake. */
import { copy } from "../../core/bytes.ts";
import { type Cipher, HASH_BYTES, KEY_BYTES, NONCE_BYTES, SEAL_TAG_BYTES } from "../../core/ports.ts";

/** Bytes of the encrypted text: a heartbeat, an append of one entry, and a full datagram. */
const TEXTS: readonly number[] = Object.freeze([24, 72, 1440]);
const HEAD_BYTES = 10;
const TEXT = HEAD_BYTES + NONCE_BYTES;

/**
 * @param clock in microseconds, or in thousands of instructions on a board that counts them
 * @param unit converts the ticks of one call to a field of the result
 */
export function measureCipher(
	cipher: Cipher,
	runtime: string,
	clock: () => number,
	rounds: number,
	unit: (ticks: number) => { readonly [name: string]: number },
): string[] {
	const key = new Uint8Array(2 * KEY_BYTES);
	const hash = new Uint8Array(HASH_BYTES);
	const lines: string[] = [];
	const run = (operation: string, bytes: number, once: () => void): void => {
		const start = clock();
		for (let round = 0; round < rounds; round++) once();
		lines.push(JSON.stringify({ bench: "cipher", runtime, operation, bytes, ...unit((clock() - start) / rounds) }));
	};
	for (const length of TEXTS) {
		const source = new Uint8Array(length);
		const bytes = new Uint8Array(TEXT + length + SEAL_TAG_BYTES);
		const sealed = new Uint8Array(bytes.length);
		run("seal", length, () => cipher.seal(key, 0, bytes, HEAD_BYTES, HEAD_BYTES, TEXT, source, 0, length));
		sealed.set(bytes);
		run("copy and open", length, () => {
			copy(bytes, 0, sealed, 0, sealed.length);
			if (!cipher.open(key, 0, bytes, HEAD_BYTES, HEAD_BYTES, TEXT, length, TEXT)) throw new Error("a wrong tag");
		});
		run("authenticate", length, () => cipher.authenticate(key, source, 0, length, hash, 0, SEAL_TAG_BYTES));
	}
	run("derive", KEY_BYTES, () => cipher.derive(key, hash, hash, hash));
	return lines;
}

/** Lines of `measureCipher`. */
export const CIPHER_LINES = 3 * TEXTS.length + 1;
