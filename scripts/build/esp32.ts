/**
 * `npm run build:esp32`: builds the firmware for a board, and prints its size. It ends with 1 without a sound image, and
 * with 3 without the SDKs.
 */
import { basename, join } from "node:path";
import { EXIT_NO_SDK, findEspIdf, findSdk, withSdk } from "../../host/build/moddable/build";
import { buildImage } from "../../host/build/moddable/firmware";
import { manifestOf, type Variant } from "../../host/build/moddable/sdkconfig";
import { interpreterOption, targetCommand, valuesArgument } from "../../host/build/moddable/target-command";
import { writeFirmware } from "../../host/build/moddable/translated";
import { BUILD, ROOT } from "../../host/paths";

const NO_IDF = "NO_SDK: $IDF_PATH does not name ESP-IDF. Run its export.sh; docs/esp32.md says how to get it.";

const command = targetCommand(
	"build:esp32",
	"Builds the firmware for an ESP32 board with the SDKs that $MODDABLE and $IDF_PATH name, and checks the image.",
)
	.addArgument(valuesArgument())
	.addOption(interpreterOption().conflicts("translated"))
	.option("--translated", "translate the functions to compact code, which is the default")
	.parse();
const [target, ...values] = command.args;
const options = command.opts<Variant & { interpreter?: boolean; translated?: boolean }>();

async function manifest(work: string): Promise<string> {
	if (options.interpreter) return join(ROOT, manifestOf(options));
	await writeFirmware(join(work, "translated"), manifestOf(options));
	return join(work, "translated/manifest.json");
}

async function build(sdk: string, scratch: string): Promise<number> {
	const { flash, interpreter, profile, translated } = options;
	const kind = (translated && "translated") || (interpreter && "interpreter");
	const words = [basename(target), profile === "F" && "f", kind, flash && `${flash}mb`];
	const folder = join(BUILD, "esp32", words.filter(Boolean).join("-"));
	console.error(`building in ${folder}; that takes some minutes`);
	const { chip, files, lines } = await buildImage(sdk, scratch, folder, { ...options, target, values, manifest });
	const esptool = `python -m esptool --chip ${chip} --port PORT write-flash ${files.join(" ")}`;
	console.log([`the firmware links for ${target}`, ...lines, `flash it    (cd "${folder}" && ${esptool})`].join("\n"));
	return 0;
}

if (findSdk() !== undefined && findEspIdf() === undefined) {
	console.error(NO_IDF);
	process.exitCode = EXIT_NO_SDK;
} else process.exitCode = await withSdk(build);
