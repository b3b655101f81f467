/**
 * Today's code keeps the public names and the datagrams of the previous release: docs/internals/releases.md.
 * `BALSA_RELEASE=COMMIT npx mocha test/release/lists.test.ts` records the lists of a new release.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT, VERSION } from "../../host/paths.ts";
import { LAST_RELEASE } from "../stored/releases.ts";
import { isAsRecorded, listOf, record } from "./lists.ts";
import { NEVER_SHOWN, WITH_UPGRADE_STEP } from "./removed.ts";
import { losses } from "./surface/losses.ts";
import { moduleLines } from "./surface/modules.ts";
import { programLines } from "./surface/programs.ts";
import { wireLines } from "./wire/wire.ts";

const NEW_RELEASE = process.env["BALSA_RELEASE"];
const REMOVED = Object.entries({ ...WITH_UPGRADE_STEP, ...NEVER_SHOWN });

function isOfModules(line: string): boolean {
	return /^(export|manifest|type) /.test(line);
}

function describeLists(): void {
	let lost: string[];

	before(async () => {
		const [surface, wire] = [listOf("surface"), wireLines()];
		const [ofModules, ofPrograms] = [surface.filter(isOfModules), surface.filter((line) => !isOfModules(line))];
		lost = [
			...listOf("wire").filter((line) => !wire.includes(line)),
			...losses(ofModules, moduleLines(ofModules)),
			...losses(ofPrograms, await programLines()),
		];
	});

	it("are as they were recorded, and today's version is a later one", () => {
		assert.ok(isAsRecorded(), "a list was edited; name what may leave it in test/release/removed.ts");
		assert.ok(VERSION.localeCompare(LAST_RELEASE.version, "en", { numeric: true }) > 0);
	});

	it("today's code has each datagram, export, type, command, output and route that was not removed on purpose", () => {
		const missing = lost.filter((line) => !REMOVED.some(([, lines]) => lines.test(line)));
		const advice = "Restore them, or see docs/internals/releases.md for how to remove a name";
		if (missing.length > 0) assert.fail(`programs may rely on these lines. ${advice}:\n${missing.join("\n")}`);
	});

	it("each entry of removed.ts is needed", () => {
		const idle = REMOVED.filter(([, lines]) => !lost.some((line) => lines.test(line)));
		assert.deepEqual(idle, []);
	});

	it("the changelog of today's version mentions each removed name that needs an upgrade step", () => {
		const [today] = readFileSync(join(ROOT, "CHANGELOG.md"), "utf8").split(`\n## ${LAST_RELEASE.version}`);
		const unmentioned = Object.keys(WITH_UPGRADE_STEP).filter((name) => !today.includes(name));
		assert.deepEqual(unmentioned, []);
	});
}

if (NEW_RELEASE)
	it(`records the lists of ${NEW_RELEASE}`, async () => {
		const surface = [...new Set([...(await programLines()), ...moduleLines()])].sort();
		record(NEW_RELEASE, { surface, wire: wireLines() });
	});
else describe(`the lists of ${LAST_RELEASE.version}`, describeLists);
