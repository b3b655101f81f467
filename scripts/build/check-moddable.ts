/**
 * `npm run check:moddable`: checks the firmware, and applications that include the library, against a real Moddable SDK, as
 * far as that works without ESP-IDF: manifest, settings, types, bytecode, preload. `npm run build:esp32` links an image.
 * This command ends with 1 after a problem, and with 3 without an SDK.
 */
import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Build } from "../../host/build/moddable/build";
import { configure, preload, withSdk } from "../../host/build/moddable/build";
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
} from "../../host/build/moddable/findings";
import { writePreload } from "../../host/build/moddable/preload";
import { findUnchecked } from "../../host/build/moddable/release";
import { compileForRiscv } from "../../host/build/moddable/riscv";
import { writeSettings } from "../../host/build/moddable/sdkconfig";
import { writeFirmware } from "../../host/build/moddable/translated";
import { ROOT } from "../../host/paths";
import { npmCommand } from "../../host/terminal/npm-command";

const MANIFEST = join(ROOT, "manifest.json");
const LIBRARY = join(ROOT, "manifest-library.json");
const LSM = join(ROOT, "manifest-lsm.json");
const PROFILE_F = join(ROOT, "manifest-profile-f.json");
const APPLICATION = join(ROOT, "firmware/application/manifest.json");
const GREENHOUSE = join(ROOT, "examples/greenhouse/manifest.json");
/** By name. */
const APPLICATIONS = Object.freeze({
	"balsa-f": PROFILE_F,
	"balsa-application": join(ROOT, "examples/moddable/manifest.json"),
	"balsa-pump": join(ROOT, "examples/pump/manifest.json"),
	"balsa-door": join(ROOT, "examples/door/manifest.json"),
	"balsa-sensor": join(ROOT, "examples/sensor/manifest.json"),
	"balsa-led": join(ROOT, "examples/moddable/led/manifest.json"),
	...(existsSync(GREENHOUSE) && { "balsa-greenhouse": GREENHOUSE }),
});
/** All four chips, with either console, with settings of their own or none, and with PSRAM. */
const BOARDS = ["esp32c3_cdc", "xiao_esp32c3", "xiao_esp32s3", "esp32c6", "m5stack_core2", "esp32s3", "wrover_kit"];
const PASSED = "the settings are right and the modules compile; `npm run build:esp32` makes an image";

/** @returns what is wrong with a build's manifest and settings */
function checkSettings(title: string, build: Build): string[] {
	const makefile = readFileSync(build.makefile, "utf8");
	const problems = [...findPreloads(makefile), ...findDevice(makefile, readFileSync(build.sdkconfig, "utf8"))];
	problems.push(...findStack(makefile), ...findRainbow(readFileSync(join(build.makefile, "../mc.config.js"), "utf8")));
	console.log(`${title}: ${problems.length === 0 ? "its settings are right" : problems.join("; ")}`);
	return problems;
}

/** Compiles and preloads the modules of a build, and prints its sizes. That takes minutes: the SDK starts tsc for each module. */
function checkModules(target: string, build: Build, problems: string[]): void {
	const makefile = readFileSync(build.makefile, "utf8");
	problems.push(...checkSettings(target, build));
	if (problems.length > 0) return;
	const output = preload(build);
	const modules = ownModules(makefile);
	problems.push(...ownWarnings(output));
	const sizes = modules
		.map((module) => ({ module, bytes: statSync(join(build.bytecode, `${module}.xsb`)).size }))
		.sort((one, other) => other.bytes - one.bytes);
	const total = sizes.reduce((sum, { bytes }) => sum + bytes, 0);
	const linked = findLink(readFileSync(build.linked, "utf8"));
	console.log(`\n${target}: bytes of bytecode`);
	for (const { module, bytes } of sizes) console.log(`  ${String(bytes).padStart(7)}  ${module}`);
	console.log(`  ${String(total).padStart(7)}  in total, ${modules.length} modules`);
	console.log(`preloaded, with the parts of XS and the SDK that are used:`);
	console.log(`  ${String(linked.slotBytes).padStart(7)}  bytes of slots in flash (${linked.slots})`);
	console.log(`  ${String(linked.aliasBytes).padStart(7)}  bytes of aliases in RAM (${linked.aliases})`);
	console.log(`  ${String(linked.keys).padStart(7)}  keys`);
	console.log(`${creationOf(makefile)}`);
}

/** The firmware of `npm run build:esp32`. */
async function checkTranslated(sdk: string, scratch: string, problems: string[]): Promise<void> {
	const folder = join(scratch, "translated-firmware");
	const { translated } = await writeFirmware(folder);
	const build = configure(sdk, folder, join(folder, "manifest.json"), "balsa", "esp32");
	checkModules("esp32, translated", build, problems);
	if (problems.length > 0) return;
	console.log(
		`${translated.length} translated functions compile for RISC-V: ${compileForRiscv(sdk, folder, build)} bytes`,
	);
}

async function check(sdk: string, scratch: string, applications: boolean): Promise<number> {
	const problems = findPartitions(readFileSync(join(ROOT, "platform/moddable/partitions.csv"), "utf8"), "factory");
	problems.push(
		...findPartitions(readFileSync(join(ROOT, "platform/moddable/partitions-ota.csv"), "utf8"), "ota_1", 8),
	);
	for (const target of BOARDS.map((board) => `esp32/${board}`)) {
		const { SDKCONFIGPATH } = writeSettings(sdk, scratch, target, { profile: "M" }).variables;
		problems.push(...checkSettings(target, configure(sdk, scratch, MANIFEST, "balsa", target, SDKCONFIGPATH)));
	}
	checkModules("esp32", configure(sdk, scratch, MANIFEST, "balsa", "esp32"), problems);
	const unchecked = findUnchecked(sdk);
	if (unchecked === undefined) await checkTranslated(sdk, scratch, problems);
	else console.error(`${unchecked} The check of the compact code is left out.`);
	for (const [name, manifest] of applications ? Object.entries(APPLICATIONS) : [])
		checkModules(`the application ${name}`, configure(sdk, scratch, manifest, name, "esp32"), problems);
	for (const problem of problems) console.error(`\n${problem}`);
	console.log(problems.length === 0 ? `\n${PASSED}` : `\n${problems.length} problems`);
	return problems.length === 0 ? 0 : 1;
}

const options = npmCommand(
	"check:moddable",
	"Checks the firmware with the tools of the Moddable SDK that $MODDABLE names.",
)
	.option("--no-applications", "leave out the firmware of profile F, and the examples that include the library")
	.option("--write-preload", "only update the lists of preloaded modules in the manifests")
	.parse()
	.opts<{ applications: boolean; writePreload?: boolean }>();
if (options.writePreload)
	console.log(
		`the manifests preload ${[LIBRARY, LSM, MANIFEST, PROFILE_F, APPLICATION].reduce((sum, path) => sum + writePreload(path), 0)} modules`,
	);
else process.exitCode = await withSdk((sdk, scratch) => check(sdk, scratch, options.applications));
