/** Today's code keeps the public names of the previous release: docs/internals/releases.md. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT, VERSION } from "../../host/paths.ts";
import { LAST_RELEASE } from "../stored/releases.ts";
import { checkOut, inHistory, releasedModules } from "./builds.ts";
import { NEVER_SHOWN, WITH_UPGRADE_STEP } from "./removed.ts";
import { losses } from "./surface/losses.ts";
import { moduleLines, releasedModuleLines } from "./surface/modules.ts";
import { programLines } from "./surface/programs.ts";

const REMOVED = Object.entries({ ...WITH_UPGRADE_STEP, ...NEVER_SHOWN });

function describeNames(): void {
	let lost: string[];
	let added: string[];

	before(async () => {
		// The release's own tables say what to list, so that a name cannot leave together with its row.
		const own = await releasedModules("test/release/surface/programs.ts", "scripts/build/reference/public-modules.ts");
		const ofModules = releasedModuleLines(checkOut(LAST_RELEASE.commit), own.publicModules());
		const ofPrograms = [...new Set<string>(await own.programLines())];
		const today = await programLines();
		lost = [...losses(ofModules, moduleLines(ofModules)), ...losses(ofPrograms, today)];
		added = today.filter((line) => !ofPrograms.includes(line));
	});

	it("are those of an earlier version than today's", () =>
		assert.ok(VERSION.localeCompare(LAST_RELEASE.version, "en", { numeric: true }) > 0));

	it("today's code has each export, type, command, output and route that was not removed on purpose", () => {
		const missing = lost.filter((line) => !REMOVED.some(([, lines]) => lines.test(line)));
		const advice = "Restore them, or see docs/internals/releases.md for how to remove a name";
		if (missing.length > 0) assert.fail(`programs may rely on these lines. ${advice}:\n${missing.join("\n")}`);
	});

	it("today's code has no further npm script", () => {
		const scripts = added.filter((line) => /^npm run \S+$/.test(line));
		assert.deepEqual(scripts, [], "add a row to scripts/check.mjs instead of an npm script");
	});

	it("each entry of removed.ts is needed", () => {
		const idle = REMOVED.filter(([, lines]) => !lost.some((line) => lines.test(line)));
		assert.deepEqual(idle, []);
	});

	it("the changelog mentions each removed name that needs an upgrade step", () => {
		const changelog = readFileSync(join(ROOT, "CHANGELOG.md"), "utf8");
		const unmentioned = Object.keys(WITH_UPGRADE_STEP).filter((name) => !changelog.includes(name));
		assert.deepEqual(unmentioned, []);
	});
}

describe(`the names of ${LAST_RELEASE.version}`, () => inHistory([LAST_RELEASE], describeNames));
