/** The port `Cipher` on Node.js: node:crypto, which is OpenSSL. */
import { createCipheriv, createDecipheriv, createHmac, hkdfSync, timingSafeEqual } from "node:crypto";
import { type Cipher, KEY_BYTES, NONCE_BYTES, SEAL_TAG_BYTES } from "../../../core/ports.ts";

const ALGORITHM = "aes-128-ccm";
const OPTIONS = { authTagLength: SEAL_TAG_BYTES };

/** @returns a view of a range. A typed array would shorten a range that is too long, so it is checked here. */
function range(bytes: Uint8Array, offset: number, length: number): Uint8Array {
	if (!(offset >= 0 && length >= 0 && offset + length <= bytes.length)) throw new RangeError("outside the bytes");
	return bytes.subarray(offset, offset + length);
}

export const NODE_CIPHER: Cipher = {
	seal(key, keyOffset, target, headBytes, nonceOffset, textOffset, source, sourceOffset, length) {
		const text = range(source, sourceOffset, length);
		const room = range(target, textOffset, length + SEAL_TAG_BYTES);
		const nonce = range(target, nonceOffset, NONCE_BYTES);
		const cipher = createCipheriv(ALGORITHM, range(key, keyOffset, KEY_BYTES), nonce, OPTIONS);
		cipher.setAAD(range(target, 0, headBytes), { plaintextLength: length });
		room.set(cipher.update(text));
		cipher.final();
		room.set(cipher.getAuthTag(), length);
	},

	open(key, keyOffset, bytes, headBytes, nonceOffset, textOffset, length, to) {
		const text = range(bytes, textOffset, length + SEAL_TAG_BYTES);
		const target = range(bytes, to, length);
		const nonce = range(bytes, nonceOffset, NONCE_BYTES);
		const cipher = createDecipheriv(ALGORITHM, range(key, keyOffset, KEY_BYTES), nonce, OPTIONS);
		cipher.setAuthTag(text.subarray(length));
		cipher.setAAD(range(bytes, 0, headBytes), { plaintextLength: length });
		try {
			const plain = cipher.update(text.subarray(0, length));
			cipher.final();
			target.set(plain);
			return true;
		} catch {
			return false;
		}
	},

	authenticate(key, bytes, offset, length, target, targetOffset, tagBytes) {
		const tag = createHmac("sha256", key)
			.update(range(bytes, offset, length))
			.digest();
		range(target, targetOffset, tagBytes).set(range(tag, 0, tagBytes));
	},

	derive(secret, salt, info, target) {
		target.set(new Uint8Array(hkdfSync("sha256", secret, salt, info, target.length)));
	},

	equals(a, aOffset, b, bOffset, length) {
		return timingSafeEqual(range(a, aOffset, length), range(b, bOffset, length));
	},
};
