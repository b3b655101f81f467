import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { makeSecretFile, readClientFile } from "../../../../platform/node/files/secret-file.ts";
import { Scratch } from "../../../stored/golden.ts";
import { watchFiles } from "../watched-files.ts";

const DIGITS = "0f".repeat(32);
const bytes = new Uint8Array(32).fill(15);

describe("a key file", () => {
	const scratch = new Scratch();
	const read = (content: Uint8Array | string) => readClientFile(scratch.write("key", content));

	it("is read as Windows and editors save it", () => {
		for (const text of [
			`2 user 7 ${DIGITS}\r\n`,
			`\ufeff2 user 7 ${DIGITS}\r\n`,
			`\r\n2\tUser\u00a07  ${DIGITS.toUpperCase()}\u200b\r\x1a`,
			`# of the door\n"2 user 7 ${DIGITS}"`,
		])
			assert.deepEqual(read(text), { id: 2, user: 7, bytes }, JSON.stringify(text));
	});

	it("may have any bytes in a comment, but names an encoding that hides its key", () => {
		assert.deepEqual(read(Buffer.from(`# für die Tür\n${DIGITS} # ü\n`, "latin1")), { id: 1, bytes });
		for (const text of [DIGITS, `\ufeff${DIGITS}`])
			assert.throws(() => read(Buffer.from(text, "utf16le")), /NO_KEY: .* is not text in UTF-8/);
	});

	it("is refused if it leaves a doubt, without the advice to write over it", () => {
		for (const text of [DIGITS.slice(1), `${DIGITS}0`, `${DIGITS}\n${DIGITS}`, `0 ${DIGITS}`, `256 ${DIGITS}`])
			assert.throws(() => read(text), /NO_KEY: .* does not read as a key.* make another file/);
		assert.throws(() => read("\n"), /NO_KEY: .* is empty/);
	});

	it("is on the disk with its name before its key is used", () => {
		const calls = watchFiles(() => makeSecretFile(scratch.path("key"), 1)).map((call) => call.split(" ")[0]);
		assert.deepEqual(
			calls.filter((call) => /write|fsync|rename/.test(call)),
			["write", "fsync", "rename", "fsync"],
		);
	});

	it("replaces neither an old key, nor a key whose name ends in .new", () => {
		const next = scratch.write("key.new", DIGITS);
		const secret = makeSecretFile(scratch.path("key"), 1);
		assert.throws(() => makeSecretFile(scratch.path("key"), 2), { code: "EXISTS" });
		assert.deepEqual([readClientFile(scratch.path("key")), readFileSync(next, "utf8")], [secret, DIGITS]);
	});
});
