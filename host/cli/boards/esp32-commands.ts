/** The command esp32: builds the project in the current folder for a chip, and writes it to boards. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import type { Command } from "commander";
import { readLimited } from "../../../platform/node/files/limited-file";
import { configure } from "../../build/moddable/build";
import { findStack, hasTree } from "../../build/moddable/findings";
import { buildImage, type Image } from "../../build/moddable/firmware";
import { importedModules } from "../../build/moddable/imports";
import { findUnchecked, PORTABLE_IMAGE } from "../../build/moddable/release";
import { mcconfigLine, writeSettings } from "../../build/moddable/sdkconfig";
import { addTarget, interpreterOption, valuesArgument } from "../../build/moddable/target-command";
import { buildTools, FLASH_BAUD, flashTools } from "../../build/moddable/tools";
import { JSON_BYTES_MAX, markedEncoding, readJson } from "../../system/text-file";
import { refused } from "../../terminal/exit";
import { example, quoted } from "../../terminal/help";
import type { Output } from "../../terminal/output";

/** In the project. Each build replaces it. */
const FOLDER = "build/image";
/** The `Image` of a build that has succeeded. */
const NOTE = join(FOLDER, "image.json");
const PORTS = "A board is /dev/ttyUSB* or /dev/ttyACM* on Linux, and /dev/cu.*usb* on macOS";

interface BuildOptions {
	flash?: string;
	interpreter?: boolean;
	print?: boolean;
}

/** @returns the file names of a manifest and of all that it includes, without the SDK's @throws CommandFailure */
function includedBy(path: string, seen = new Set<string>()): string[] {
	if (seen.has(path)) return [];
	const advice = seen.size === 0 ? "go to the folder of a project; `balsa new` writes one" : "run `npm install`";
	if (!existsSync(path)) throw refused(`NO_MANIFEST: ${path} does not exist: ${advice}`);
	seen.add(path);
	const bytes = readLimited(path, JSON_BYTES_MAX, "a manifest");
	if (markedEncoding(bytes) !== undefined)
		throw refused(
			`BAD_MANIFEST: ${path} begins with a byte order mark, which the SDK's mcconfig does not read: save it as UTF-8 without one`,
		);
	let paths: string[];
	try {
		paths = [JSON.parse(bytes.toString()).include ?? []].flat();
	} catch (error) {
		throw refused(`BAD_MANIFEST: ${path} is not a manifest in JSON: ${(error as Error).message}`);
	}
	const own = paths.filter((each) => typeof each === "string" && !each.includes("$("));
	return [basename(path), ...own.flatMap((each) => includedBy(resolve(dirname(path), each), seen))];
}

/** Profile F is known to overflow a smaller stack. Other programs may run no member, and so need less. */
function checkStack(makefile: string, output: Output): void {
	for (const problem of findStack(makefile)) {
		if (hasTree(makefile)) throw refused(`SMALL_STACK: ${problem}`);
		output.error(`SMALL_STACK: ${problem}`);
	}
}

/** @param makefile what mcconfig writes for the project's manifest @returns the manifest to build, in which Balsa is translated if it can be */
async function translated(manifest: string, makefile: string, work: string, output: Output): Promise<string> {
	const modules = importedModules(makefile);
	if (typeof modules === "string") {
		output.error(`Balsa's functions are not translated, so the image is slower: ${modules}`);
		return manifest;
	}
	// No other command needs the bundler.
	const { writeTranslated } = await import("../../build/moddable/translated");
	await writeTranslated(join(work, "translated"), manifest, modules);
	return join(work, "translated/manifest.json");
}

async function build(target: string, values: string[], options: BuildOptions, output: Output): Promise<void> {
	const manifest = resolve("manifest.json");
	if (/\s/.test(manifest))
		throw refused(`BAD_PATH: the SDK's makefile cannot take the space in "${process.cwd()}": move the project`);
	// Only the partition table depends on the profile, and only F has another.
	const profile = includedBy(manifest).includes("manifest-lsm.json") ? "F" : "M";
	const { environment, sdk } = buildTools(process.cwd());
	const unchecked = findUnchecked(sdk);
	if (unchecked !== undefined) output.error(`${unchecked} ${PORTABLE_IMAGE}`);
	const scratch = mkdtempSync(join(tmpdir(), "balsa-moddable-"));
	try {
		const checkedMakefile = () => {
			const makefile = readFileSync(configure(sdk, scratch, manifest, "project", target).makefile, "utf8");
			checkStack(makefile, output);
			return makefile;
		};
		const chosen = (work: string) => {
			const makefile = checkedMakefile();
			return options.interpreter || unchecked !== undefined ? manifest : translated(manifest, makefile, work, output);
		};
		const order = { ...options, profile, target, values, environment, manifest: chosen } as const;
		if (options.print) {
			checkedMakefile();
			const settings = writeSettings(sdk, scratch, target, order, resolve("build/sdkconfig"));
			return output.out(`${[mcconfigLine(settings, target, "manifest.json"), ...values.map(quoted)].join(" ")}\n`);
		}
		output.error(`building in ${FOLDER}; that takes some minutes`);
		const image = await buildImage(sdk, scratch, resolve(FOLDER), order);
		writeFileSync(NOTE, JSON.stringify(image));
		const update = options.flash && profile !== "F" ? `, or \`balsa update ${FOLDER}/xs_esp32.bin\`` : "";
		const next = `next        \`balsa esp32 flash PORT…\`${update}`;
		output.out(`${[`the firmware links for ${target}`, ...image.lines, next].join("\n")}\n`);
	} finally {
		rmSync(scratch, { recursive: true, force: true });
	}
}

function flash(ports: readonly string[], options: { erase?: boolean }, output: Output): void {
	const image = readJson<Image>(NOTE, "the note of a build");
	if (!Array.isArray(image?.files))
		throw refused(`NO_IMAGE: ${FOLDER} has no image: run \`balsa esp32 build TARGET\` first`);
	const missing = ports.filter((port) => !existsSync(port));
	if (missing.length > 0)
		throw refused(`NO_PORT: ${missing.join(", ")}: there is no such port. Check the cable. ${PORTS}`);
	const { chip, files } = image;
	const env = flashTools();
	const baud = env["ESPTOOL_BAUD"] || FLASH_BAUD;
	const order = ["--baud", baud, "write-flash", ...(options.erase ? ["--erase-all"] : []), ...files];
	for (const port of ports) {
		output.error(`writing the image to ${port}`);
		const words = ["-m", "esptool", "--chip", chip, "--port", resolve(port), ...order];
		// The progress of esptool is for people, so it goes to stderr.
		const { status } = spawnSync("python", words, { cwd: FOLDER, env, stdio: ["ignore", 2, 2] });
		if (status !== 0)
			throw refused(
				`NOT_FLASHED: ${port}: esptool has failed, and the ports after this one were not tried. Close other programs on the port, check your right to use it (group dialout), and run this command again. If the transfer broke off, set ESPTOOL_BAUD=115200`,
			);
		output.out(`${port} has the image\n`);
	}
}

export function addEsp32Commands(balsa: Command, output: Output): void {
	const esp32 = balsa
		.command("esp32")
		.description("Build the project in this folder for an ESP32, and write it to boards.")
		.addHelpText("after", example("esp32 build esp32/esp32c6", "esp32 flash /dev/ttyUSB*"));
	addTarget(esp32.command("build"))
		.addArgument(valuesArgument())
		.addOption(interpreterOption())
		.option("--print", "build nothing, and print the plain command `mcconfig` with the settings of this target")
		.description(`Build manifest.json with the Moddable SDK and ESP-IDF into ${FOLDER}, and check the image.`)
		.addHelpText("after", example("esp32 build esp32/esp32c6", "esp32 build esp32/esp32c6 ledPin=2 --flash 8"))
		.action((target: string, values: string[], options: BuildOptions) => build(target, values, options, output));
	esp32
		.command("flash")
		.argument("<ports...>", "the boards' serial ports")
		.option(
			"--erase",
			"for a board that had another firmware. A member loses its data, cluster key and Wi-Fi settings, so save them with `python -m esptool read-flash 0 ALL board.bin` before you let this option erase the whole flash",
		)
		.description("Write the last build to boards, one after the other. A member keeps its journal, key and network.")
		.addHelpText("after", `\n${PORTS}.\nThe rate is ${FLASH_BAUD} baud, unless $ESPTOOL_BAUD names another.`)
		.addHelpText("after", example("esp32 flash /dev/ttyUSB*", "esp32 flash /dev/ttyUSB3 --erase"))
		.action((ports: string[], options: { erase?: boolean }) => flash(ports, options, output));
}
