/** What `balsa mqtt` makes of keys, options and files, before it needs a broker. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { rootCertificates } from "node:tls";
import * as fc from "fast-check";
import { idOf, keyAt, levelsOf } from "../../../host/mqtt/topics.ts";
import { suiteFolder } from "../../folders.ts";
import { runCommand } from "../cli/in-process.ts";

const BROKER = "mqtt://127.0.0.1:1";

describe("the topic of a key", () => {
	it("leads back to that key, and has nothing that a broker or Home Assistant rejects", async () => {
		const texts = (unit: "binary" | fc.Arbitrary<string>) =>
			fc.string({ unit, minLength: 1 }).map((text) => Buffer.from(text));
		const bytes = fc.uint8Array({ minLength: 1 }).map((array) => Buffer.from(array));
		await fc.assert(
			fc.property(fc.oneof(bytes, texts("binary"), texts(fc.constantFrom(..."%#+/23Bü\ufeff"))), (key) => {
				assert.deepEqual(keyAt(levelsOf(key)), key);
				assert.doesNotMatch(levelsOf(key), /[#+\s\p{Cc}\p{Cs}\p{Noncharacter_Code_Point}]/u);
				assert.match(idOf(key), /^[a-zA-Z0-9_-]+$/);
			}),
			{ numRuns: 300 },
		);
	});
});

describe("the command line of balsa mqtt", () => {
	const folder = suiteFolder();

	async function errorOf(...words: string[]): Promise<string> {
		const { code, error } = await runCommand(["mqtt", ...words, "--cluster-id", "0ba15a0011223344"]);
		assert.equal(code, 2, error);
		return error;
	}

	function saved(text: string): string {
		writeFileSync(join(folder, "file"), text);
		return join(folder, "file");
	}

	it("is refused with what to do, and without repeating a password", async () => {
		const secure = BROKER.replace("mqtt", "mqtts");
		const junk = saved("two\nlines");
		assert.doesNotMatch(await errorOf("mqtt://me:swordfish@127.0.0.1:1"), /swordfish/);
		assert.match(await errorOf("127.0.0.1:1"), /must be like mqtt:/);
		assert.match(await errorOf(BROKER, "--topic", "a/#"), /must be like barn\/pumps/);
		assert.match(await errorOf(BROKER, "--password-file", junk), /needs --username/);
		assert.match(await errorOf(BROKER, "--username", "me", "--password-file", junk), /one line/);
		assert.match(await errorOf(BROKER, "--ca-file", junk), /begins with mqtts:/);
		assert.match(await errorOf(secure, "--ca-file", junk), /PEM/);
		assert.match(await errorOf(secure, "--ca-file", join(folder, "none")), /--ca-file: ENOENT/);
		assert.match(await errorOf(secure, "--cert-file", junk), /give both/);
		assert.match(await errorOf(secure, "--cert-file", junk, "--key-file", junk), /a pair in PEM/);
	});

	it("is refused if it names no keys", async () => {
		for (const more of [[], ["--read-only"]]) assert.match(await errorOf(BROKER, ...more), /--entities.*--prefix ""/);
	});

	it("is refused if the file of the authority only begins like a certificate", async () => {
		const cut = saved(rootCertificates[0].slice(0, 200));
		assert.match(await errorOf("mqtts://127.0.0.1:1", "--ca-file", cut), /--ca-file must hold a certificate/);
		const bundle = saved(`# Two authorities\n${rootCertificates.slice(0, 2).join("\n")}`.replaceAll("\n", "\r\n"));
		assert.match(await errorOf("mqtts://127.0.0.1:1", "--ca-file", bundle), /--entities/);
	});

	it("names the key and the field of an entity that Home Assistant would reject", async () => {
		const cases: [string, RegExp][] = [
			["{", /not JSON/],
			["[]", /must be like/],
			['{"b": {"type": "sensor"}}', /"b": it does not begin with "a"/],
			['{"a": "switch"}', /"a": .*"type" is one of/],
			['{"a": {"type": "switch", "min": 1}}', /has no "min"/],
			['{"a": {"type": "switch", "on": 1}}', /"on" must be a text/],
			['{"a": {"type": "switch", "on": "off"}}', /must differ/],
			['{"a": {"type": "number", "min": 1}}', /"max" must be a number/],
			['{"a": {"type": "number", "min": 1, "max": 1}}', /above "min"/],
			['{"a": {"type": "number", "min": 0, "max": 1, "step": 0}}', /"step" must be/],
			['{"a": {"type": "select", "options": ["low", "none"]}}', /other than "none"/],
			['{"a": {"type": "switch"}}', /with --read-only/],
		];
		for (const [text, why] of cases)
			assert.match(await errorOf(BROKER, "--prefix", "a", "--read-only", "--entities", saved(text)), why);
	});
});
