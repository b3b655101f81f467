/** The examples of the previous release, and the projects of its `balsa new`, pass their tests with today's package. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { addTools, installPackage } from "../../scripts/build/package/projects.ts";
import { LAST_RELEASE } from "../stored/releases.ts";
import { inHistory, releasedBuild, rootOf, todaysSeed } from "./builds.ts";
import { done } from "./mixed-cluster.ts";

const NEW = [["new"], ["new", "--site"]];
/** `balsa new` copies these examples with their tests. */
const IN_PROJECTS = ["pump", "well"];
const TEST = "main.test.mjs";

async function passes(cwd: string): Promise<void> {
	const env = { ...process.env, BALSA_SEED: "1" };
	await promisify(execFile)(process.execPath, [TEST], { cwd, env }).catch(({ stderr, stdout }) =>
		assert.fail(stdout + stderr),
	);
}

function describePrograms(): void {
	const examples = join(rootOf(LAST_RELEASE), "examples");
	let folder: string;

	before(() => {
		folder = mkdtempSync(join(tmpdir(), "balsa-programs-"));
		installPackage(folder);
		addTools(folder);
	});

	after(() => rmSync(folder, { recursive: true, force: true }));

	for (const words of NEW)
		it(`the project of \`balsa ${words.join(" ")}\``, async () => {
			const project = join(folder, words.join(""));
			mkdirSync(project);
			symlinkSync(join(folder, "node_modules"), join(project, "node_modules"));
			// The command then does not pack its own package.
			writeFileSync(join(project, `balsa-${LAST_RELEASE.version}.tgz`), "");
			await done(await releasedBuild(LAST_RELEASE), [...words, project]);
			await passes(project);
		});

	// Each simulates for up to a minute, so they take turns.
	const names = readdirSync(examples).filter(
		(one) => existsSync(join(examples, one, TEST)) && !IN_PROJECTS.includes(one),
	);
	const name = process.env["BALSA_EXAMPLE"] ?? names[todaysSeed() % names.length];
	it(`the example ${name}`, async () => {
		// Its manifest finds Balsa two folders up.
		const example = join(folder, "node_modules/balsa/examples", name);
		rmSync(example, { recursive: true, force: true });
		cpSync(join(examples, name), example, { recursive: true });
		await passes(example);
	});
}

describe(`the programs of ${LAST_RELEASE.version} pass their tests with today's package:`, () =>
	inHistory([LAST_RELEASE], describePrograms));
