/** The examples of the previous release, and the projects of its `balsa new`, pass their tests with today's package. */
import assert from "node:assert/strict";
import { exec, spawnSync } from "node:child_process";
import { cpSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { promisify } from "node:util";
import { ROOT } from "../../host/paths.ts";
import { addTools, installPackage, NEW } from "../../scripts/build/package/projects.ts";
import { LAST_RELEASE } from "../stored/releases.ts";
import { checkOut, inHistory, releasedBuild } from "./builds.ts";
import { done } from "./mixed-cluster.ts";

/** `balsa new` copies these examples with their tests. */
const IN_PROJECTS = ["examples/pump", "examples/well"];
const TEST = "main.test.mjs";

/** @returns the examples whose files have changed since the release. test/package.test.ts runs the others */
function changedExamples(root: string): string[] {
	const hasChanged = (path: string) =>
		spawnSync("git", ["diff", "--quiet", LAST_RELEASE.commit, "--", path, ":!*.md"], { cwd: ROOT }).status !== 0;
	const all = globSync(`examples/*/${TEST}`, { cwd: root }).map(dirname);
	return all.filter((path) => !IN_PROJECTS.includes(path) && hasChanged(path));
}

function describePrograms(): void {
	const root = checkOut(LAST_RELEASE.commit);
	let folder: string;

	async function passes(command: string, cwd: string): Promise<void> {
		const PATH = [join(folder, "node_modules/.bin"), process.env["PATH"]].join(delimiter);
		await promisify(exec)(command, { cwd, env: { ...process.env, BALSA_SEED: "1", PATH } }).catch(
			({ stderr, stdout }) => assert.fail(stdout + stderr),
		);
	}

	before(() => {
		folder = mkdtempSync(join(tmpdir(), "balsa-programs-"));
		installPackage(folder);
		addTools(folder);
	});

	after(() => rmSync(folder, { recursive: true, force: true }));

	for (const [name, options] of Object.entries(NEW).filter(([, options]) => !options.includes("--machine")))
		it(`the project of \`${["balsa new", ...options].join(" ")}\``, async () => {
			const project = join(folder, name);
			mkdirSync(project);
			symlinkSync(join(folder, "node_modules"), join(project, "node_modules"));
			// The command then does not pack its own package.
			writeFileSync(join(project, `balsa-${LAST_RELEASE.version}.tgz`), "");
			await done(await releasedBuild(), ["new", ...options, project]);
			const { test } = JSON.parse(readFileSync(join(project, "package.json"), "utf8")).scripts;
			// The project in JavaScript has the same program, and tries it under faults.
			const skip = options.includes("--typescript") ? "--test-skip-pattern='random faults'" : "";
			await passes(test.replace("--test", `--test ${skip}`), project);
		});

	for (const path of changedExamples(root))
		it(path, async () => {
			// Its manifest finds Balsa two folders up.
			const example = join(folder, "node_modules/balsa", path);
			rmSync(example, { recursive: true, force: true });
			cpSync(join(root, path), example, { recursive: true });
			await passes(`node ${TEST}`, example);
		});
}

describe(`the programs of ${LAST_RELEASE.version} pass their tests with today's package:`, () =>
	inHistory([LAST_RELEASE], describePrograms));
