import assert from "node:assert/strict";
import { QUICK_CIPHER } from "../../../host/testing/cipher.ts";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";
import { Random } from "../../../sim/random.ts";

describe("the cipher of simulated boards", () => {
	it("seals as OpenSSL does, opens that, and refuses a changed bit", () => {
		const random = new Random(1);
		const bytesOf = (length: number) => Uint8Array.from({ length }, () => random.below(256));
		const keys = bytesOf(20);
		for (let length = 1; length < 300; length++) {
			const [key, head, text] = [random.below(5), 10 * random.below(3), bytesOf(length + 3)];
			const frame = bytesOf(head + 13 + length + 8);
			const expected = frame.slice();
			NODE_CIPHER.seal(keys, key, expected, head, head, head + 13, text, 3, length);
			const opens = () => {
				const copy = expected.slice();
				assert.ok(QUICK_CIPHER.open(keys, key, copy, head, head, head + 13, length, 2));
				assert.deepEqual(copy.slice(2, 2 + length), text.slice(3));
			};
			// It computes the text now, and remembers that of a short frame once it has sealed that itself.
			opens();
			QUICK_CIPHER.seal(keys, key, frame, head, head, head + 13, text, 3, length);
			assert.deepEqual(frame, expected);
			opens();
			expected[random.below(expected.length)] ^= 1 << random.below(8);
			assert.ok(!QUICK_CIPHER.open(keys, key, expected, head, head, head + 13, length, 2));
		}
	});

	it("authenticates as OpenSSL does, with keys and messages of any length", () => {
		const random = new Random(1);
		const bytesOf = (length: number) => Uint8Array.from({ length }, () => random.below(256));
		for (let length = 0; length < 300; length++) {
			const [key, frame, tagBytes] = [bytesOf(length % 70), bytesOf(length + 40), 1 + random.below(32)];
			const expected = frame.slice();
			NODE_CIPHER.authenticate(key, expected, 3, length, expected, 3 + length, tagBytes);
			QUICK_CIPHER.authenticate(key, frame, 3, length, frame, 3 + length, tagBytes);
			assert.deepEqual(frame, expected);
			frame[2 + length + tagBytes] ^= length % 2;
			assert.equal(QUICK_CIPHER.equals(frame, 3 + length, expected, 3 + length, tagBytes), length % 2 === 0);
		}
	});
});
