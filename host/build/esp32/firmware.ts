/**
 * Builds the image of an ESP32 with the user's Moddable SDK and ESP-IDF. mcconfig ignores a failure of ESP-IDF, and make
 * misses changed flags. So each build starts in an empty folder, and only the files that it leaves there count.
 */
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { BuildFailed, environmentOf, errorsOf, run, workIn } from "../moddable/build.ts";
import { chipOf } from "../moddable/chips.ts";
import { findDevice } from "../moddable/findings.ts";
import { findSmallHeap } from "../moddable/heap.ts";
import { heapBytesOf, judgeImage } from "../moddable/image.ts";
import { type Order, prepare } from "./prepare.ts";

interface ImageOrder extends Order {
	/** NAME=VALUE, for the module mc/config. */
	readonly values: readonly string[];
}

export interface Image {
	readonly chip: string;
	/** The arguments of esptool's `write-flash`, in the image's folder. */
	readonly files: readonly string[];
	/** About its flash and RAM. */
	readonly lines: readonly string[];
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

/** @param work the folder of mcconfig's makefile */
function judge(chip: string, work: string, folder: string, order: Order): Image {
	const project = join(work, `xsProj-${chip}`);
	const read = (file: string) => {
		if (existsSync(join(project, file))) return readFileSync(join(project, file));
		throw new BuildFailed(`NO_IMAGE: ESP-IDF has not built ${file}.`);
	};
	const lines = judgeImage(chip, {
		image: read("build/xs_esp32.bin"),
		elf: read("build/xs_esp32.elf"),
		partitionTable: read("build/partition_table/partition-table.bin"),
	});
	// Kconfig overrides a setting without a word if another one selects it.
	const makefile = readFileSync(join(work, "makefile"), "utf8");
	const problems = findDevice(makefile, read("sdkconfig").toString(), chipOf(chip).hasMoreRam);
	if (problems.length > 0) throw new BuildFailed(`BAD_IMAGE: ${problems.join("; ")}.`);
	for (const line of findSmallHeap(order, chip, heapBytesOf(chip, read("build/xs_esp32.elf")))) order.warn(line);
	return { chip, files: collect(join(project, "build"), folder), lines };
}

/**
 * Replaces all that `folder` has. The output of the tools is in its build.log, also after a failure.
 * @throws BuildFailed then the folder has no files to flash
 */
export async function buildImage(sdk: string, scratch: string, folder: string, order: ImageOrder): Promise<Image> {
	const { environment, target, values } = order;
	const output = join(folder, "work");
	rmSync(folder, { recursive: true, force: true });
	mkdirSync(output, { recursive: true });
	const log = join(folder, "build.log");
	let printed = "";
	try {
		const { chip, manifest, variables } = await prepare(sdk, scratch, output, order);
		const options = ["-m", "-t", "build", "-p", target, "-o", output, manifest, ...values];
		printed = run("mcconfig", options, { ...environmentOf(sdk, environment), ...variables }, output);
		return judge(chip, workIn(output, target), folder, { ...order, manifest });
	} catch (error) {
		if (!(error instanceof BuildFailed)) throw error;
		// Only the output says why a file is missing although mcconfig has reported success.
		const cause = error.message.startsWith("NO_IMAGE") && errorsOf(printed);
		printed ||= error.output || `${error.message}\n`;
		throw new BuildFailed([error.message, cause, `The whole log is in ${log}`].filter(Boolean).join("\n"));
	} finally {
		writeFileSync(log, printed);
	}
}
