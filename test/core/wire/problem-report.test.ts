/** The bytes of a member's report of its problems. */
import assert from "node:assert/strict";
import { decodeReport, encodeReport } from "../../../core/text/problem-report.ts";
import type { Finding } from "../../../core/wire/problems.ts";

const FINDINGS: readonly Finding[] = [
	{ code: "ALARM", name: "Küche", text: "41 °C, 5 € 🌱" },
	{ code: "PROGRAM_ENDED", name: "", text: "" },
	{ code: "JOB_FAILS", name: "pump", text: "Error: dry" },
];

const decoded = (bytes: Uint8Array, end = bytes.length) => decodeReport(bytes, 0, end);

describe("a report of problems", () => {
	it("has fixed bytes, and keeps a code of later firmware as a problem", () => {
		const report = encodeReport([{ code: "JOB_FAILS", name: "p", text: "é" }], 100);
		assert.deepEqual([...report], [2, 1, 0x70, 2, 0xc3, 0xa9]);
		assert.deepEqual(decoded(report.fill(200, 0, 1)), [{ code: "UNKNOWN", name: "p", text: "é" }]);
	});

	it("keeps its bound by shortening texts at whole characters, before it leaves a problem out", () => {
		assert.deepEqual(decoded(encodeReport(FINDINGS, 320)), FINDINGS);
		for (let bytesMax = 0; bytesMax < 80; bytesMax++) {
			const report = encodeReport(FINDINGS, bytesMax);
			const found = decoded(report);
			assert.ok(report.length <= bytesMax && (bytesMax < 19 || found.length === FINDINGS.length), `${bytesMax}`);
			for (const [at, { text }] of found.entries()) assert.ok(FINDINGS[at].text.startsWith(text.replace(/…$/, "")));
		}
	});

	it("marks each cut, and leaves no part of a number", () => {
		const text = "has risen to -1,125.5 °C 🌱 today";
		const whole = encodeReport([{ code: "ALARM", name: "a", text }], 320);
		for (let end = 7; end < whole.length; end++)
			for (const [cut] of [decoded(whole, end), decoded(encodeReport([{ code: "ALARM", name: "a", text }], end))]) {
				assert.match(cut.text, /^[a-z ]*(-1,125\.5 °.*)?…$/);
				assert.ok(text.startsWith(cut.text.slice(0, -1)));
			}
	});

	it("may be cut off anywhere", () => {
		const report = encodeReport(FINDINGS, 320);
		for (let end = 0; end < report.length; end++) {
			const names = decoded(report, end).map(({ name }) => name);
			assert.deepEqual(names, ["Küche", "", "pump"].slice(0, names.length));
			assert.deepEqual(decoded(report, end), decoded(report.slice(0, end)));
		}
	});
});
