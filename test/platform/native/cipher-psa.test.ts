/** The cryptography of an ESP32, over the PSA Crypto API of this machine's mbed TLS: the published vectors. */
import assert from "node:assert/strict";
import { describeXs } from "../../xs-tools.ts";
import { cProgram } from "../c-program.ts";
import { AUTHENTICATED, DERIVED, SEALED } from "../cipher-cases.ts";

const line = (...words: string[]) => words.join(" x");

describeXs("the cipher over the PSA Crypto API", () => {
	const run = cProgram(["-Iplatform/native", "test/platform/native/cipher-psa-test.c", "-lmbedcrypto"]);

	it("seals and opens, and refuses another head", () => {
		for (const [name, key, nonce, head, text, sealed] of SEALED) {
			const opened = [head, `${head}00`].map((associated) => line("o", key, nonce, associated, sealed));
			assert.deepEqual(run([line("s", key, nonce, head, text), ...opened]), [sealed, text, "wrong tag"], name);
		}
	});

	it("authenticates and derives", () => {
		for (const [name, key, text, tag] of AUTHENTICATED)
			assert.ok(run([line("h", key, text, "", "")])[0].startsWith(tag), name);
		for (const [name, secret, salt, info, derived] of DERIVED)
			assert.deepEqual(run([line("d", secret, salt, info, "0".repeat(derived.length))]), [derived], name);
	});

	it("gives each key back to the library, which has room for 32", () => {
		const [[, key, nonce, head, text]] = SEALED;
		const lines = Array.from({ length: 100 }, () => [line("s", key, nonce, head, text), line("h", key, text, "", "")]);
		assert.ok(!run(lines.flat()).includes("failed"));
	});
});
