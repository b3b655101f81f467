/**
 * A checkout of a release in which each public module is today's. So the release's tests and examples use today's code.
 * Their helpers, such as a fake cluster or the code that formats a flash, remain those of the release.
 */
import assert from "node:assert/strict";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { BUILD, ROOT, VERSION } from "../../../host/paths";
import { checkOut } from "../builds";
import { isAtLeast, LAST_RELEASE, type Release } from "../released";

const CLIENT = ["client", "commands", "optimistic", "store-calls", "transaction-builder"];
const RECIPES = ["barrier", "cached-value", "call-promises", "counter", "driver", "election", "lock", "queue"];
/** Not public, but it puts a `Cluster` together for the tests of the module `balsa`. */
const PLANT = "test/core/application/plant.ts";
/** Today's plant begins with large numbers. The tests of releases before 0.7.0 count revisions from 0. */
const NEW_CLUSTER = `import { RESTORED } from ${JSON.stringify(join(ROOT, "test/old-flash.ts"))};
Object.assign(RESTORED, { index: 0, revision: 0 });
`;

/** Each public module: its path today, and then its other paths in releases. */
const PUBLIC = [
	["core/application/recipes/age.ts"],
	["core/limits.ts"],
	["host/cli/balsa.mjs", "scripts/cli/balsa.mjs"],
	["host/cli/main.ts", "scripts/cli/main.ts"],
	["host/exports/alerts.ts"],
	["host/exports/application.ts"],
	["host/exports/application-recipes.ts", "core/application/recipes/all.ts"],
	["host/exports/client.ts"],
	["host/exports/page.ts"],
	["host/exports/testing.ts", "host/testing/boards.ts"],
	["host/gateway/gateway.ts", "scripts/gateway/gateway.ts"],
	["platform/node/client/client.ts", "platform/node/client.ts"],
	["platform/node/member/member.ts", "platform/node/member.ts"],
	["platform/node/refusal.ts"],
	["scripts/build/espruino.ts"],
	["scripts/build/package/make.mjs"],
	["host/testing/faults/try-faults.ts"],
	[PLANT],
	// Not public either, but tests read the problems of that `Cluster` with it.
	["core/application/problems/own.ts"],
	// Internal too. Tests get the firmware of the running board from it, and only today's copy knows that board.
	["host/testing/library.ts"],
	...CLIENT.map((name) => [`core/client/${name}.ts`]),
	...RECIPES.map((name) => [`core/client/recipes/${name}.ts`]),
];

/** Where releases have tests of public behaviour that need no XS, no emulator and no browser. The bundler is internal. */
const TESTS =
	/^(examples\/|test\/(package|examples|platform\/node|core\/(application|client)|\w+\/(cli(?!\/adopt|\/bundle|\/wifi)|connect|gateway|mqtt|testing)))\b.*\.test\./;

/** The folders of build/ with the other programs that those tests need. */
const PROGRAMS = ["etcd", "etcd3gw", "jinja", "mosquitto", "mosquitto-clients"];

/** The first line of a module that passes today's on. */
const MARK = "// Today's code.\n";

function passOn(path: string): string {
	const from = `from ${JSON.stringify(join(ROOT, path))};\n`;
	const hasDefault = /\bas default\b/.test(readFileSync(join(ROOT, path), "utf8"));
	return `${MARK}export * ${from}${hasDefault ? `export { default } ${from}` : ""}`;
}

function link(target: string, path: string): void {
	mkdirSync(dirname(path), { recursive: true });
	rmSync(path, { force: true });
	symlinkSync(target, path);
}

/** @returns the root of the checkout */
export function graft(release: Release): string {
	const root = checkOut(release.commit, `${release.commit}-grafted`);
	for (const paths of PUBLIC) {
		const found = paths.map((path) => join(root, path)).filter(existsSync);
		// Otherwise the release would silently be tested against itself.
		assert.ok(found.length > 0 || release !== LAST_RELEASE, `add the path that ${paths[0]} has in the release`);
		const more = paths[0] === PLANT && !isAtLeast(release.version, "0.7.0") ? NEW_CLUSTER : "";
		for (const path of found) writeFileSync(path, passOn(paths[0]) + more);
	}
	link(join(ROOT, "node_modules"), join(root, "node_modules"));
	for (const programs of PROGRAMS) link(join(BUILD, programs), join(root, "build", programs));
	// Tests expect the version of their own package.json in what the command writes.
	const manifest = join(root, "package.json");
	writeFileSync(manifest, readFileSync(manifest, "utf8").replace(/(?<="version": ")[^"]*/, VERSION));
	// The examples import the package by its name.
	const entries = join(ROOT, "host/exports");
	const paths = {
		balsa: [join(entries, "application.ts")],
		"balsa/recipes": [join(entries, "application-recipes.ts")],
		"balsa/*": [join(entries, "*.ts")],
	};
	writeFileSync(join(root, "tsconfig.json"), JSON.stringify({ compilerOptions: { target: "es2022", paths } }));
	return root;
}

/** @returns true if the file or one of its helpers in test/ imports or starts a public module */
function usesToday(root: string, file: string, seen = new Set<string>()): boolean {
	if (seen.has(file) || !existsSync(join(root, file))) return false;
	seen.add(file);
	const text = readFileSync(join(root, file), "utf8").replace(/^import type .*/gm, "");
	if (text.startsWith(MARK)) return true;
	if (!/^(test|examples)\//.test(file)) return false;
	if (/^import .* from "balsa\b|"scripts\/build\/package\/make\.mjs"/m.test(text)) return true;
	const named = Array.from(text.matchAll(/"(\.\.?\/[\w./-]+)"/g), ([, path]) => join(dirname(file), path));
	return named.some((path) => usesToday(root, path.endsWith(".mjs") ? path : `${path}.ts`, seen));
}

/** @returns the files of tests of public behaviour, by their path in any checkout */
export function publicTestsIn(root: string): string[] {
	return ["examples", "test"]
		.flatMap((folder) => readdirSync(join(root, folder), { recursive: true }).map((name) => `${folder}/${name}`))
		.filter((file) => TESTS.test(file))
		.sort();
}

/** @returns the files of tests that use today's code, by their path in a grafted checkout */
export function testsIn(root: string): string[] {
	return publicTestsIn(root).filter((file) => usesToday(root, file));
}
