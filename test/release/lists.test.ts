/**
 * Today's code keeps the public surface and the wire of each release: docs/compatibility.md.
 * `BALSA_RELEASE=COMMIT npx mocha test/release/lists.test.ts` adds the lists of a new release.
 */
import assert from "node:assert/strict";
import { VERSION } from "../../host/paths";
import { listOf, RELEASES, sums, writeList } from "./released";
import { losses } from "./surface/losses";
import { moduleLines, moduleLinesFor } from "./surface/modules";
import { programLines } from "./surface/programs";
import { wireLines } from "./wire/wire";

const NEW_RELEASE = process.env["BALSA_RELEASE"];

/** The lists also have members that were marked `@internal` when they were added. These have changed since. */
const INTERNAL = /^type balsa\/testing (Board#devices|Boards#hooks\.onDevice\(\)) /;

function isOfModules(line: string): boolean {
	return /^(export|manifest|type) /.test(line);
}

function assertNone(lost: readonly string[], version: string): void {
	const advice = "Keep the old form, and add the new one beside it (docs/internals/releases.md)";
	if (lost.length > 0) assert.fail(`programs of ${version} rely on these lines. ${advice}:\n${lost.join("\n")}`);
}

describe("the lists of the releases", () => {
	it("are never rewritten", () => {
		const { found, noted } = sums();
		assert.deepEqual(found, noted);
	});

	it("are those of the table in docs/compatibility.md, and today's version is a later one", () => {
		const listed = new Set(sums().noted.map((line) => /(\w+)\.\w+\.txt$/.exec(line)?.[1]));
		assert.deepEqual(new Set(RELEASES.map(({ commit }) => commit)), listed);
		for (const { version } of RELEASES) assert.ok(VERSION.localeCompare(version, "en", { numeric: true }) > 0, version);
	});

	it("today's code writes and reads the datagrams of each", () => {
		const today = wireLines();
		for (const { commit, version } of RELEASES) {
			const lost = listOf(commit, "wire").filter((line) => !today.includes(line));
			assertNone(lost, version);
		}
	});

	it("today's modules have the exports and types of each", () => {
		const lists = RELEASES.map(({ commit }) => listOf(commit, "surface").filter(isOfModules));
		for (const [at, today] of moduleLinesFor(lists).entries()) {
			const lost = losses(lists[at], today).filter((line) => !INTERNAL.test(line));
			assertNone(lost, RELEASES[at].version);
		}
	});

	it("today's programs have the commands, outputs and routes of each", async () => {
		const today = await programLines();
		for (const { commit, version } of RELEASES) {
			const released = listOf(commit, "surface").filter((line) => !isOfModules(line));
			assertNone(losses(released, today), version);
		}
	});

	if (NEW_RELEASE)
		it(`get those of ${NEW_RELEASE}`, async () => {
			writeList(NEW_RELEASE, "surface", [...new Set([...(await programLines()), ...moduleLines()])].sort());
			writeList(NEW_RELEASE, "wire", wireLines());
		});
});
