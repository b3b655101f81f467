/**
 * Builds the image of an ESP32 with the user's Moddable SDK and ESP-IDF. mcconfig ignores a failure of ESP-IDF, and make
 * misses changed flags. So each build starts in an empty folder, and only the files that it leaves there count.
 */
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { ROOT } from "../firmware/paths";
import { BuildFailed, environmentOf, run, tailOf, workFolder } from "./build";
import { findDevice } from "./findings";
import { judgeImage } from "./image";
import { type Variant, writeSettings } from "./sdkconfig";
import { writeFirmware } from "./translated";

export interface Order extends Variant {
	readonly target: string;
	/** NAME=VALUE, for the module mc/config. */
	readonly values: readonly string[];
	readonly translated?: boolean;
}

/** The part of ESP-IDF's flasher_args.json that is needed here. */
interface Flasher {
	/** By offset. */
	readonly flash_files: Readonly<Record<string, string>>;
}

/** Copies what a board needs into `folder`. @returns the arguments of esptool's `write-flash`, for that folder */
function collect(built: string, folder: string): string[] {
	const flasher: Flasher = JSON.parse(readFileSync(join(built, "flasher_args.json"), "utf8"));
	const files = Object.entries(flasher.flash_files);
	const missing = files.find(([, file]) => !existsSync(join(built, file)));
	if (missing !== undefined) throw new BuildFailed(`NO_IMAGE: ESP-IDF has not built ${missing[1]}.`);
	for (const [, file] of files) copyFileSync(join(built, file), join(folder, basename(file)));
	return files.flatMap(([offset, file]) => [offset, basename(file)]);
}

/** @returns lines about the image @param work the folder of mcconfig's makefile */
function judge(chip: string, work: string, folder: string, output: string): string[] {
	const project = join(work, `xsProj-${chip}`);
	const read = (file: string) => {
		if (existsSync(join(project, file))) return readFileSync(join(project, file));
		throw new BuildFailed(`${tailOf(output)}\nNO_IMAGE: ESP-IDF has not built ${file}. ${folder} has the whole log.`);
	};
	const lines = judgeImage(chip, {
		image: read("build/xs_esp32.bin"),
		elf: read("build/xs_esp32.elf"),
		partitionTable: read("build/partition_table/partition-table.bin"),
	});
	// Kconfig overrides a setting without a word if another one selects it.
	const problems = findDevice(readFileSync(join(work, "makefile"), "utf8"), read("sdkconfig").toString());
	if (problems.length > 0) throw new BuildFailed(`BAD_IMAGE: ${problems.join("; ")}.`);
	const files = collect(join(project, "build"), folder).join(" ");
	return [
		...lines,
		`flash it    (cd "${folder}" && python -m esptool --chip ${chip} --port PORT write-flash ${files})`,
	];
}

/**
 * Replaces all that `folder` has.
 * @returns lines about the image, and how to flash it
 * @throws BuildFailed then the folder has no files to flash
 */
export async function buildImage(sdk: string, scratch: string, folder: string, order: Order): Promise<string[]> {
	const { target, translated, values } = order;
	const output = join(folder, "work");
	rmSync(folder, { recursive: true, force: true });
	mkdirSync(output, { recursive: true });
	const { chip, manifest, variables } = writeSettings(sdk, scratch, target, order, output);
	const application = translated ? join(output, "translated") : ROOT;
	if (translated) await writeFirmware(application);
	const path = join(application, manifest);
	const options = ["-m", "-t", "build", "-p", target, "-o", output, path, ...values];
	const printed = run("mcconfig", options, { ...environmentOf(sdk), ...variables }, output);
	writeFileSync(join(folder, "build.log"), printed);
	const name: string = JSON.parse(readFileSync(path, "utf8")).build.NAME;
	return judge(chip, workFolder(output, target, name), folder, printed);
}
