/**
 * `npm run build:esp32`: builds the firmware for a board, and prints its size. It ends with 1 without a sound image, and
 * with 3 without the SDKs.
 */
import { basename, join } from "node:path";
import { EXIT_NO_SDK, findEspIdf, findSdk, withSdk } from "../../host/build/moddable/build";
import { buildImage } from "../../host/build/moddable/firmware";
import { manifestOf, type Variant } from "../../host/build/moddable/sdkconfig";
import { targetCommand, valuesArgument } from "../../host/build/moddable/target-command";
import { writeFirmware } from "../../host/build/moddable/translated";
import { BUILD, ROOT } from "../../host/paths";

const NO_IDF = "NO_SDK: $IDF_PATH does not name ESP-IDF. Run its export.sh; docs/esp32.md says how to get it.";

const command = targetCommand(
	"build:esp32",
	"Builds the firmware for an ESP32 board with the SDKs that $MODDABLE and $IDF_PATH name, and checks the image.",
)
	.addArgument(valuesArgument())
	.option("--translated", "translate the hot functions of profile M to C")
	.parse();
const [target, ...values] = command.args;
const options = command.opts<Variant & { translated?: boolean }>();
if (options.translated && options.profile === "F") command.error("error: --translated is for profile M only");

async function manifest(work: string): Promise<string> {
	const application = options.translated ? join(work, "translated") : ROOT;
	if (options.translated) await writeFirmware(application);
	return join(application, manifestOf(options));
}

async function build(sdk: string, scratch: string): Promise<number> {
	const { flash, profile, translated } = options;
	const words = [basename(target), profile === "F" && "f", translated && "translated", flash && `${flash}mb`];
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
