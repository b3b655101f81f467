/**
 * `npm run build:esp32`: builds the firmware for a board, and prints its size. It ends with 1 without a sound image, and
 * with 3 without the SDKs.
 */
import { basename, join } from "node:path";
import { buildImage } from "../../host/build/esp32/firmware.ts";
import { EXIT_NO_SDK, withSdk } from "../../host/build/moddable/build.ts";
import { findEspIdf, findSdk, whereSought } from "../../host/build/moddable/installed.ts";
import { INSTALL_IDF } from "../../host/build/moddable/release.ts";
import { manifestOf, type Variant } from "../../host/build/moddable/sdkconfig.ts";
import { interpreterOption, targetCommand, valuesArgument } from "../../host/build/moddable/target-command.ts";
import { FLASH_BAUD, prepareEspIdf, shellPrefix } from "../../host/build/moddable/tools.ts";
import { BUILD, ROOT } from "../../host/paths.ts";

const command = targetCommand(
	"build:esp32",
	"Builds the firmware for an ESP32 board with the Moddable SDK and ESP-IDF, and checks the image.",
)
	.addArgument(valuesArgument())
	.addOption(interpreterOption())
	.parse();
const [target, ...values] = command.args;
const options = command.opts<Variant & { interpreter?: boolean }>();

async function build(sdk: string, scratch: string): Promise<number> {
	const { flash, interpreter, profile } = options;
	const order = { ...options, target, values, manifest: join(ROOT, manifestOf(options)), warn: console.error };
	const words = [basename(target), profile === "F" && "f", interpreter && "interpreter", flash && `${flash}mb`];
	const folder = join(BUILD, "esp32", words.filter(Boolean).join("-"));
	const { environment, problems } = prepareEspIdf();
	for (const problem of problems) console.error(problem);
	console.error(`building in ${folder}; that takes some minutes`);
	const { chip, files, lines } = await buildImage(sdk, scratch, folder, { ...order, environment });
	const esptool = `${shellPrefix()}python -m esptool --chip ${chip} --port PORT --baud \${ESPTOOL_BAUD:-${FLASH_BAUD}} write-flash ${files.join(" ")}`;
	console.log([`the firmware links for ${target}`, ...lines, `flash it    (cd "${folder}" && ${esptool})`].join("\n"));
	return 0;
}

if (findSdk() !== undefined && findEspIdf() === undefined) {
	const places = whereSought("IDF_PATH");
	console.error(`NO_SDK: $IDF_PATH does not name ESP-IDF. ${places} To get it, run ${INSTALL_IDF} (docs/esp32.md).`);
	process.exitCode = EXIT_NO_SDK;
} else process.exitCode = await withSdk(build);
