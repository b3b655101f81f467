/**
 * `npm run build:esp32`: builds the firmware for a board, and prints its size. It ends with 1 without a sound image, and
 * with 3 without the SDKs.
 */
import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import { InvalidArgumentError } from "commander";
import { BUILD } from "./firmware/paths";
import { EXIT_NO_SDK, findSdk, withSdk } from "./moddable/build";
import { buildImage } from "./moddable/firmware";
import type { Variant } from "./moddable/sdkconfig";
import { targetCommand } from "./moddable/target-command";

const NO_IDF = "NO_SDK: $IDF_PATH does not name ESP-IDF. Run its export.sh; docs/esp32.md says how to get it.";

function addValue(value: string, values: readonly string[] = []): string[] {
	if (!/^\w+=/.test(value)) throw new InvalidArgumentError("Write NAME=VALUE.");
	return [...values, value];
}

function hasEspIdf(): boolean {
	const folder = process.env["IDF_PATH"] ?? "";
	return folder !== "" && existsSync(join(folder, "tools/idf.py"));
}

const command = targetCommand(
	"build:esp32",
	"Builds the firmware for an ESP32 board with the SDKs that $MODDABLE and $IDF_PATH name, and checks the image.",
)
	.argument("[values...]", "for the firmware, for example ledPin=2", addValue)
	.option("--translated", "translate the hot functions of profile M to C")
	.parse();
const [target, ...values] = command.args;
const options = command.opts<Variant & { translated?: boolean }>();
if (options.translated && options.profile === "F") command.error("error: --translated is for profile M only");

async function build(sdk: string, scratch: string): Promise<number> {
	const { flash, profile, translated } = options;
	const words = [basename(target), profile === "F" && "f", translated && "translated", flash && `${flash}mb`];
	const folder = join(BUILD, "esp32", words.filter(Boolean).join("-"));
	console.error(`building in ${folder}; that takes some minutes`);
	const lines = await buildImage(sdk, scratch, folder, { ...options, target, values });
	console.log([`the firmware links for ${target}`, ...lines].join("\n"));
	return 0;
}

if (findSdk() !== undefined && !hasEspIdf()) {
	console.error(NO_IDF);
	process.exitCode = EXIT_NO_SDK;
} else process.exitCode = await withSdk(build);
