/**
 * Today's code keeps the public surface and the wire of each release: docs/compatibility.md.
 * `BALSA_RELEASE=NAME npx mocha test/release/lists.test.ts` adds the lists of a new release.
 */
import assert from "node:assert/strict";
import { listOf, releases, sums, writeList } from "./released";
import { losses } from "./surface/losses";
import { moduleLines } from "./surface/modules";
import { programLines } from "./surface/programs";
import { wireLines } from "./wire/wire";

const NEW_RELEASE = process.env["BALSA_RELEASE"];

function isOfModules(line: string): boolean {
	return /^(export|manifest|type) /.test(line);
}

function assertNone(lost: readonly string[], release: string): void {
	const advice = "Keep the old form, and add the new one beside it (docs/compatibility.md)";
	if (lost.length > 0) assert.fail(`programs of ${release} rely on these lines. ${advice}:\n${lost.join("\n")}`);
}

describe("the lists of the releases", () => {
	it("are never rewritten", () => {
		const { found, noted } = sums();
		assert.ok(releases().includes("2337fb36"));
		assert.deepEqual(found, noted);
	});

	it("today's code writes and reads the datagrams of each", () => {
		const today = wireLines();
		for (const release of releases()) {
			const lost = listOf(release, "wire").filter((line) => !today.includes(line));
			assertNone(lost, release);
		}
	});

	it("today's modules have the exports and types of each", () => {
		for (const release of releases()) {
			const released = listOf(release, "surface").filter(isOfModules);
			assertNone(losses(released, moduleLines(released)), release);
		}
	});

	it("today's programs have the commands, outputs and routes of each", async () => {
		const today = await programLines();
		for (const release of releases()) {
			const released = listOf(release, "surface").filter((line) => !isOfModules(line));
			assertNone(losses(released, today), release);
		}
	});

	if (NEW_RELEASE)
		it(`get those of ${NEW_RELEASE}`, async () => {
			writeList(NEW_RELEASE, "surface", [...new Set([...(await programLines()), ...moduleLines()])].sort());
			writeList(NEW_RELEASE, "wire", wireLines());
		});
});
