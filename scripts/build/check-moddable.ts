/**
 * `npm run check -- moddable`: checks the firmware and all projects against a real Moddable SDK, as far as that works without
 * ESP-IDF: manifest, settings, types, bytecode, preload. The projects use the command of the installed package, as a user
 * does. It ends with 1 after a problem, and with 3 without an SDK.
 */
import { existsSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { needsOf } from "../../host/build/completion/needs.ts";
import { checkModules } from "../../host/build/esp32/check.ts";
import { type Build, BuildFailed, buildIn, configure, run, withSdk } from "../../host/build/moddable/build.ts";
import { chipOf } from "../../host/build/moddable/chips.ts";
import { EXTRAS } from "../../host/build/moddable/extras.ts";
import {
	creationOf,
	findDevice,
	findLink,
	findPartitions,
	findPreloads,
	findRainbow,
	findStack,
	ownModules,
	ownWarnings,
} from "../../host/build/moddable/findings.ts";
import { contentsOf, readManifest } from "../../host/build/moddable/manifest.ts";
import { writePreload } from "../../host/build/moddable/preload.ts";
import { findTooOld, findUnchecked } from "../../host/build/moddable/release.ts";
import { writeSettings } from "../../host/build/moddable/sdkconfig.ts";
import { assignsFields } from "../../host/build/toolchain/plain-fields.ts";
import { ROOT } from "../../host/paths.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { loadEach, measureExamples, testExamples } from "./check-drivers.ts";
import { findChanged, writeHashes } from "./followed-files.ts";
import { judgeSize, linkedBytes } from "./image-sizes.ts";
import { addTools, BALSA, installPackage, NEW, PROJECTS, SENSORS, writeProject } from "./package/projects.ts";
import { compileForRiscv } from "./riscv.ts";

const MANIFEST = join(ROOT, "manifest.json");
const LIBRARY = join(ROOT, "firmware/manifests/manifest-library.json");
const LSM = join(ROOT, "firmware/manifests/manifest-lsm.json");
const PROFILE_F = join(ROOT, "firmware/manifests/manifest-profile-f.json");
const BOARD = join(ROOT, "firmware/manifest-board.json");
const APPLICATION = join(ROOT, "firmware/application/manifest.json");
const OF_EXTRAS = EXTRAS.map(({ manifest }) => join(ROOT, "firmware/manifests", manifest));
/** Each example is checked for these in the default form, and for the first also in the plain form. */
const TARGETS = ["esp32/esp32c3", "esp32/esp32c6", "esp32/esp32s3"];
/** It has the largest images, so their sizes are checked for it. */
const LARGEST = "esp32/esp32c6";
const PLAIN_ESP32 = "esp32/nodemcu";
/** All four chips, with either console, with settings of their own or none, and with PSRAM. */
const BOARDS = ["esp32c3_cdc", "xiao_esp32c3", "xiao_esp32s3", "esp32c6", "m5stack_core2", "esp32s3", "wrover_kit"];
/** The folders of the manifests that a build may write. Each includes the next. */
const STAGES = ["translated", "json", "completed"];
const PASSED = "the settings are right and the modules compile; `npm run build:esp32` makes an image";

interface Case {
	readonly title: string;
	/** @returns what is wrong */
	check(): Promise<string[]> | string[];
}

const read = (path: string): string => readFileSync(path, "utf8");

function settingsOf({ makefile, sdkconfig }: Build, isFirmware = true, hasMoreRam = false): string[] {
	const text = read(makefile);
	const rainbow = isFirmware ? findRainbow(read(join(makefile, "../mc.config.js"))) : [];
	return [...findPreloads(text), ...findDevice(text, read(sdkconfig), hasMoreRam), ...findStack(text), ...rainbow];
}

function printSizes(build: Build): void {
	const makefile = read(build.makefile);
	const modules = ownModules(makefile);
	const bytes = modules.reduce((sum, module) => sum + statSync(join(build.bytecode, `${module}.xsb`)).size, 0);
	const { aliasBytes, keys, slotBytes } = findLink(read(build.linked));
	console.log(`  ${bytes} bytes of bytecode in ${modules.length} modules, and ${keys} keys`);
	console.log(`  ${slotBytes} bytes of preloaded slots in flash, and ${aliasBytes} bytes of aliases in RAM`);
	console.log(`  ${linkedBytes(build)} bytes of flash for all that is preloaded`);
	console.log(`  ${creationOf(makefile)}`);
}

/** @param folder what `checkModules` has left of a default image */
function compactBytes(sdk: string, folder: string, target: string): number {
	const bytes = compileForRiscv(sdk, join(folder, "translated"), buildIn(folder, target));
	console.log(`  ${bytes} bytes of compact code, compiled for RISC-V`);
	return bytes;
}

/** `checkModules` runs tsc by itself, so this asks make how it would run it. */
function findFieldOptions({ bytecode, environment, linked, makefile }: Build): string[] {
	const calls = run("make", ["-nB", "-f", makefile, linked], environment, dirname(makefile)).matchAll(
		/^tsc (.*)-p (\S+)/gm,
	);
	const wrong = Array.from(calls, ([call, options, path]) =>
		options.includes("--useDefineForClassFields false") === assignsFields(path, bytecode) ? [] : call,
	);
	return wrong.length === 0 ? ["make does not call tsc"] : wrong.flat().slice(0, 1);
}

/** @param folder what `checkModules` has left @returns what is wrong there */
function judge(sdk: string, folder: string, manifest: string, target: string, isPlain: boolean): string[] {
	const build = buildIn(folder, target);
	if (!isPlain && !existsSync(join(folder, "translated"))) return ["Balsa's functions were not translated"];
	const built = STAGES.map((stage) => join(folder, stage, "manifest.json")).find(existsSync) ?? manifest;
	printSizes(build);
	const { creation, first, modules } = readManifest(built, target);
	const { hasMoreRam } = chipOf(target === PLAIN_ESP32 ? "esp32" : basename(target));
	// An application with only the library decides about the target's LED itself.
	const problems = [
		...settingsOf(build, first !== "main", hasMoreRam),
		...ownWarnings(read(join(folder, "build.log"))),
	];
	// The tests without an SDK rely on `readManifest`.
	const real = contentsOf(read(build.makefile), sdk);
	const differing = [...modules.keys(), ...real.modules.keys()].filter(
		(name) => modules.get(name) !== real.modules.get(name),
	);
	if (first !== real.first) differing.push(first);
	const pools = ` ${creation.chunk.initial} bytes of chunks, ${creation.heap.initial} slots`;
	if (!creationOf(read(build.makefile)).includes(pools)) differing.push("the pools");
	if (differing.length > 0) problems.push(`mcconfig and readManifest disagree about ${differing.join(", ")}`);
	return problems;
}

function settingsCase(sdk: string, scratch: string, target: string): Case {
	const check = () => {
		const { BALSA_SDKCONFIG } = writeSettings(sdk, scratch, target, { profile: "M" }).variables;
		return settingsOf(configure(sdk, scratch, MANIFEST, "settings", target, BALSA_SDKCONFIG));
	};
	return { title: `settings ${target}`, check };
}

/** The firmware of `npm run build:esp32`. */
function firmwareCases(sdk: string, scratch: string, name: string, manifest: string): Case[] {
	const [folder, target] = [join(scratch, name), PLAIN_ESP32];
	return [false, true].map((interpreter) => ({
		title: `${name} ${target} ${interpreter ? "plain" : "default"}`,
		async check() {
			await checkModules(sdk, scratch, folder, { interpreter, manifest, target, warn: console.error });
			if (!interpreter) compactBytes(sdk, folder, target);
			return judge(sdk, folder, manifest, target, interpreter);
		},
	}));
}

function projectCases(sdk: string, scratch: string, name: string): Case[] {
	let project: string | undefined;
	const caseOf = (target: string, isPlain: boolean): Case => ({
		title: `${name} ${target} ${isPlain ? "plain" : "default"}`,
		check() {
			if (!existsSync(join(scratch, BALSA))) {
				installPackage(scratch);
				addTools(scratch);
			}
			project ??= writeProject(scratch, name);
			run(BALSA, ["esp32", "build", target, "--check", ...(isPlain ? ["--interpreter"] : [])], process.env, project);
			const folder = join(project, "build/check");
			const problems = judge(sdk, folder, join(project, "manifest.json"), target, isPlain);
			if (problems.length > 0 || !(isPlain || target === LARGEST)) return problems;
			const build = buildIn(folder, target);
			const bytes = linkedBytes(build) + (isPlain ? 0 : compactBytes(sdk, folder, target));
			const hasIo = /\/config\/(analog|i2c|pulsecount|pwm|serial|spi)\.xsb:/.test(read(build.makefile));
			const { fits, line } = judgeSize({ bytes, hasIo, isPlain, project: name });
			console.log(`  ${line}`);
			return fits ? [] : [line];
		},
	});
	// The pump and the well stand for a new project on the other chips.
	if (name in NEW) return [caseOf(LARGEST, false), caseOf(LARGEST, true)];
	const example = join(ROOT, "examples", name, "manifest.json");
	const needsMoreRam = existsSync(example) && needsOf(example).extras.length > 0;
	const targets = TARGETS.filter((target) => !needsMoreRam || chipOf(basename(target)).hasMoreRam);
	return [...targets.map((target) => caseOf(target, false)), caseOf(targets[0], true)];
}

function* casesOf(sdk: string, scratch: string, applications: boolean): Generator<Case> {
	const table = (name: string) => read(join(ROOT, `platform/moddable/${name}.csv`));
	yield { title: "followed files", check: () => findChanged(sdk) };
	yield { title: "partitions", check: () => findPartitions(table("partitions"), "factory") };
	yield { title: "partitions for updates", check: () => findPartitions(table("partitions-ota"), "ota_1", 8) };
	yield* BOARDS.map((board) => settingsCase(sdk, scratch, `esp32/${board}`));
	yield {
		title: "options of tsc",
		check: () => findFieldOptions(configure(sdk, scratch, MANIFEST, "options", PLAIN_ESP32)),
	};
	yield* firmwareCases(sdk, scratch, "firmware", MANIFEST);
	if (!applications) return;
	yield* firmwareCases(sdk, scratch, "firmware-f", PROFILE_F);
	yield* firmwareCases(sdk, scratch, "hardware-check", join(ROOT, "scripts/verify/hardware/program/manifest.json"));
	for (const name of [...PROJECTS, SENSORS]) yield* projectCases(sdk, scratch, name);
	yield { title: "sensors load", check: () => loadEach(sdk, join(scratch, "drivers")) };
	yield { title: "sensors under faults", check: () => testExamples(join(scratch, "tested")) };
	yield { title: "sensors in XS", check: () => measureExamples(join(scratch, "measured")) };
}

async function problemsOf({ check }: Case): Promise<string[]> {
	try {
		return await check();
	} catch (error) {
		if (error instanceof BuildFailed) return [error.message];
		throw error;
	}
}

async function check(sdk: string, scratch: string, applications: boolean, only = /./): Promise<number> {
	const tooOld = findTooOld(sdk);
	if (tooOld !== undefined) throw new BuildFailed(tooOld);
	const unchecked = findUnchecked(sdk);
	if (unchecked !== undefined) console.error(`${unchecked} The check of the compact code is left out.`);
	const cases = [...casesOf(sdk, scratch, applications)].filter(
		({ title }) => only.test(title) && !(unchecked && title.endsWith("default")),
	);
	const problems = cases.length === 0 ? [`no case matches ${only}`] : [];
	for (const each of cases) {
		console.log(each.title);
		problems.push(...(await problemsOf(each)).map((problem) => `${each.title}: ${problem}`));
	}
	for (const problem of problems) console.error(`\n${problem}`);
	console.log(problems.length === 0 ? `\n${cases.length} cases: ${PASSED}` : `\n${problems.length} problems`);
	return problems.length === 0 ? 0 : 1;
}

const options = npmCommand("check -- moddable", "Checks the firmware with the tools of the Moddable SDK.")
	.option("--no-applications", "leave out the firmware of profile F, the new projects and the examples")
	.option(
		"--only <pattern>",
		"check the cases whose titles match, for example 'pump.*c3 default'",
		(text) => new RegExp(text),
	)
	.option("--write-preload", "only update the lists of preloaded modules in the manifests")
	.option("--write-hashes", "only record the SDK's files that stand-ins follow, after you have read their changes")
	.parse()
	.opts<{ applications: boolean; only?: RegExp; writeHashes?: boolean; writePreload?: boolean }>();
if (options.writePreload)
	console.log(
		`the manifests preload ${[LIBRARY, LSM, MANIFEST, PROFILE_F, BOARD, APPLICATION, ...OF_EXTRAS].reduce((sum, path) => sum + writePreload(path), 0)} modules`,
	);
else if (options.writeHashes)
	process.exitCode = await withSdk((sdk) => {
		writeHashes(sdk);
		return 0;
	});
else process.exitCode = await withSdk((sdk, scratch) => check(sdk, scratch, options.applications, options.only));
