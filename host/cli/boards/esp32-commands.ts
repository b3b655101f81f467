/** The command esp32: builds the project in the current folder for a chip, and writes it to boards. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { type Command, Option } from "commander";
import { checkModules } from "../../build/esp32/check.ts";
import { buildImage, type Image } from "../../build/esp32/firmware.ts";
import { layoutOf, prepare } from "../../build/esp32/prepare.ts";
import { mcconfigLine } from "../../build/moddable/sdkconfig.ts";
import {
	checkTarget,
	flashOption,
	interpreterOption,
	isValue,
	TARGET_HELP,
	valuesArgument,
} from "../../build/moddable/target-command.ts";
import { buildTools, FLASH_BAUD, flashTools, shellPrefix } from "../../build/moddable/tools.ts";
import { targetIn } from "../../build/project.ts";
import { readJson } from "../../system/text-file.ts";
import { refused, usage } from "../../terminal/exit.ts";
import { example, quoted } from "../../terminal/help.ts";
import type { Output } from "../../terminal/output.ts";
import { flashBoard } from "./esptool.ts";
import { addMemoryCommand } from "./memory-command.ts";

/** In the project. Each build replaces it. */
const FOLDER = "build/image";
/** The `Image` of a build that has succeeded. */
const NOTE = join(FOLDER, "image.json");
const PORTS = "A board is /dev/ttyUSB* or /dev/ttyACM* on Linux, and /dev/cu.*usb* on macOS";

interface BuildOptions {
	check?: boolean;
	flash?: string;
	interpreter?: boolean;
	print?: boolean;
}

interface FlashOptions {
	erase?: boolean;
	force?: boolean;
}

function projectTarget(): string {
	const named = targetIn(process.cwd());
	if (named !== undefined) return named.target;
	throw usage('name a target, such as esp32/esp32c6, or add "balsa": { "target": "esp32/esp32c6" } to manifest.json');
}

/** @param words the target, unless the project names it, and the values for the firmware */
async function build(words: string[], options: BuildOptions, output: Output): Promise<void> {
	const [target = projectTarget()] = words.filter((word) => !isValue(word));
	const values = words.filter(isValue);
	const manifest = resolve("manifest.json");
	if (/\s/.test(manifest))
		throw refused(`BAD_PATH: the SDK's makefile cannot take the space in "${process.cwd()}": move the project`);
	const order = { ...options, manifest, target, values, warn: (line: string) => output.error(line) };
	const profile = layoutOf(order);
	const { environment, sdk } = buildTools(process.cwd(), !options.check);
	const scratch = mkdtempSync(join(tmpdir(), "balsa-moddable-"));
	try {
		if (options.print) {
			const settings = await prepare(sdk, scratch, resolve("build/sdkconfig"), { ...order, interpreter: true });
			const named = settings.manifest === manifest ? "manifest.json" : settings.manifest;
			const line = [mcconfigLine(settings, target, named), ...values.map(quoted)].join(" ");
			return output.out(`${shellPrefix(sdk)}${line}\n`);
		}
		if (options.check) {
			await checkModules(sdk, scratch, resolve("build/check"), { ...order, environment });
			return output.out(`the modules compile and preload for ${target}\n`);
		}
		output.error(`building in ${FOLDER}; that takes some minutes`);
		const image = await buildImage(sdk, scratch, resolve(FOLDER), { ...order, environment });
		writeFileSync(NOTE, JSON.stringify(image));
		const update = options.flash && profile !== "F" ? `, or \`balsa update ${FOLDER}/xs_esp32.bin\`` : "";
		const next = `next        \`balsa esp32 flash PORT…\`${update}`;
		output.out(`${[`the firmware links for ${target}`, ...image.lines, next].join("\n")}\n`);
	} finally {
		rmSync(scratch, { recursive: true, force: true });
	}
}

function flash(ports: readonly string[], { erase = false, force = false }: FlashOptions, output: Output): void {
	if (force && (!erase || ports.length > 1)) throw usage("--force goes with --erase, and takes one port at a time");
	const image = readJson<Image>(NOTE, "the note of a build");
	if (!Array.isArray(image?.files))
		throw refused(
			`NO_IMAGE: ${FOLDER} has no image: run \`balsa esp32 build\` first, with --flash for updates over the air (docs/esp32.md)`,
		);
	const missing = ports.filter((port) => !existsSync(port));
	if (missing.length > 0)
		throw refused(`NO_PORT: ${missing.join(", ")}: there is no such port. Check the cable. ${PORTS}`);
	const flashing = { image, folder: FOLDER, env: flashTools() };
	for (const port of ports) {
		output.error(`writing the image to ${port}`);
		flashBoard(flashing, port, erase, force);
		output.out(`${port} has the image\n`);
	}
}

export function addEsp32Commands(balsa: Command, output: Output): void {
	const esp32 = balsa
		.command("esp32")
		.description("Build the project in this folder for an ESP32, and write it to boards.")
		.addHelpText("after", example("esp32 build esp32/esp32c6", "esp32 flash /dev/ttyUSB*"));
	esp32
		.command("build")
		.argument("[target]", `${TARGET_HELP}; by default the one in manifest.json`, (word) =>
			isValue(word) ? word : checkTarget(word),
		)
		.addOption(flashOption())
		.addArgument(valuesArgument())
		.addOption(interpreterOption())
		.addOption(new Option("--check", "only compile and preload the modules, which needs no ESP-IDF").conflicts("print"))
		.option("--print", "build nothing, and print the plain command `mcconfig` with the settings of this target")
		.description(`Build manifest.json with the Moddable SDK and ESP-IDF into ${FOLDER}, and check the image.`)
		.addHelpText("after", example("esp32 build esp32/esp32c6", "esp32 build esp32/esp32c6 ledPin=2 --flash 8"))
		.action((_target, _values, options: BuildOptions, { args }: Command) => build(args, options, output));
	esp32
		.command("flash")
		.argument("<ports...>", "the boards' serial ports")
		.option("--erase", "for a board that had another firmware: erase the whole flash first. It refuses a member")
		.option(
			"--force",
			"with --erase and one port: erase a member too. It loses its data, cluster key and Wi-Fi settings, so first save them with `python -m esptool read-flash 0 ALL board.bin`",
		)
		.description("Write the last build to boards, one after the other. A member keeps its journal, key and network.")
		.addHelpText("after", `\n${PORTS}.\nThe rate is ${FLASH_BAUD} baud, unless $ESPTOOL_BAUD names another.`)
		.addHelpText("after", example("esp32 flash /dev/ttyUSB*", "esp32 flash /dev/ttyUSB3 --erase"))
		.action((ports: string[], options: FlashOptions) => flash(ports, options, output));
	addMemoryCommand(esp32, output);
}
