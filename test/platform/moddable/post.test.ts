/** platform/moddable/alerts/post.c against a stand-in for ESP-IDF's client. The sanitizers find what a post leaks. */
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { NO_CONNECTION, NO_MEMORY, NO_STATUS, NO_TLS, NO_URL } from "../../../application/alerts/post.ts";
import { ROOT } from "../../../host/paths.ts";
import { suiteFolder } from "../../folders.ts";
import { cProgram } from "../c-program.ts";

const read = (name: string) => readFileSync(join(ROOT, "platform/moddable/alerts", name), "utf8");
const OK = "HTTP/1.1 200 OK";

describe("the posts of an ESP32", () => {
	const settings = read("sdkconfig.defaults").match(/^CONFIG_\w+(?==y)/gm) ?? [];
	const folder = suiteFolder();
	const inputs = [
		`-I${folder}`,
		"test/platform/moddable/post-test.c",
		...[...settings, "CONFIG_IDF_TARGET_ESP32C6"].map((name) => `-D${name}`),
	];
	before(() => {
		for (const header of read("post.c").match(/(?<=^#include ")[^"]+/gm) ?? []) {
			mkdirSync(dirname(join(folder, header)), { recursive: true });
			writeFileSync(join(folder, header), `#include "${join(import.meta.dirname, "post-idf.h")}"\n`);
		}
	});
	const run = cProgram(inputs);
	const outcomes = (lines: string[]) => run(lines).map((line) => Number.parseInt(line, 10));

	it("have fixed headers, and verify the certificate", () => {
		const headers = "Content-Type: application/json|X-Template: yes|X-Message: {{.message}}";
		assert.deepEqual(run([`https://a/b 60000 0 0 ${OK}`, `http://a/b 60000 0 0 ${OK}`]), [
			`200 0 ${headers}|https://a/b verified 15|{"message":"a"}`,
			`200 0 ${headers}|http://a/b plain 15|{"message":"a"}`,
		]);
	});

	it("end with the status of an endless answer, or with the reason why there is none", () => {
		const cases = {
			"HTTP/1.1 429 Too Many": 429,
			"HTTP/1.0 500 ": 500,
			"HTTP/1.1 302 Found": 302,
			"HTTP/1.1 20$": NO_STATUS,
			"HTTP/1.1 000": NO_STATUS,
			"SSH-2.0- 200": NO_STATUS,
			"!tcp": NO_CONNECTION,
			"!tls": NO_TLS,
		};
		assert.deepEqual(
			outcomes(Object.keys(cases).map((answer) => `https://a 60000 0 0 ${answer}`)),
			Object.values(cases),
		);
	});

	it("give a silent or slow server ten seconds", () => {
		for (const line of run([99_000, 3000].map((ms) => `https://a 60000 0 ${ms} ${OK}`)))
			assert.match(line, new RegExp(`^${NO_STATUS} 10000 `));
	});

	it("fail without a URL, without the reserve of the heap, and at each allocation, also a thousand times", () => {
		const failing = Array.from({ length: 1000 }, (_, at) => `https://a 60000 ${1 + (at % 7)} 0 ${OK}`);
		const lines = [`- 60000 0 0 ${OK}`, `https://a 53999 0 0 ${OK}`, ...failing, `https://a 60000 8 0 ${OK}`];
		assert.deepEqual(outcomes(lines), [NO_URL, ...Array(1001).fill(NO_MEMORY), 200]);
	});
});
