/**
 * Integrity without secrecy for frames between members: HMAC-SHA-256, cut to 64 bits (COSE algorithm 4, RFC 9053 §3.1).
 * The text stays readable. Frames of clients are always encrypted, because they carry new keys.
 */
import { copy } from "../bytes.ts";
import { type Cipher, type CipherOutcome, KEY_BYTES, SEAL_TAG_BYTES } from "../ports.ts";

/** What protects the frames of a session. */
export type Seal = Pick<Cipher, "seal" | "open">;

/** The tag covers all bytes before it, and so the head and the nonce too. */
export class HmacSeal implements Seal {
	private readonly cipher: Cipher;
	/** Holds the key during each call. In `open`, it then receives the expected tag. */
	private readonly room = new Uint8Array(KEY_BYTES);

	constructor(cipher: Cipher) {
		this.cipher = cipher;
	}

	seal(
		key: Uint8Array,
		keyOffset: number,
		target: Uint8Array,
		_headBytes: number,
		_nonceOffset: number,
		textOffset: number,
		source: Uint8Array,
		sourceOffset: number,
		length: number,
	): CipherOutcome {
		const end = textOffset + length;
		copy(this.room, 0, key, keyOffset, KEY_BYTES);
		copy(target, textOffset, source, sourceOffset, length);
		return this.cipher.authenticate(this.room, target, 0, end, target, end, SEAL_TAG_BYTES);
	}

	open(
		key: Uint8Array,
		keyOffset: number,
		bytes: Uint8Array,
		_headBytes: number,
		_nonceOffset: number,
		textOffset: number,
		length: number,
		to: number,
	): boolean {
		const { cipher, room } = this;
		const end = textOffset + length;
		copy(room, 0, key, keyOffset, KEY_BYTES);
		if (cipher.authenticate(room, bytes, 0, end, room, 0, SEAL_TAG_BYTES) === false) return false;
		if (!cipher.equals(bytes, end, room, 0, SEAL_TAG_BYTES)) return false;
		copy(bytes, to, bytes, textOffset, length);
		return true;
	}
}
