/** Requirements of a build for Moddable, checked in the output of the SDK's tools. All functions work on texts. */
import { BOARD_MEMORY, POOL_BYTES_MAX, POOLS_BYTES_MAX, SLOT_BYTES, TREE_MEMORY } from "../toolchain/memory.ts";

/** Our own modules, by the folder at the beginning of their names. An application's program is `main`. */
const OWN = /^((core|application|platform|firmware)\/|(main|balsa(-bundle|-install|\/recipes)?)$)/;

const ALIAS_BYTES = 4;
const MEGABYTE = 1024 * 1024;
const SECTOR_BYTES = 4096;
/** The end of the second-stage bootloader and the partition table. */
const FIRST_FREE = 0x9000;
const APPLICATION_ALIGNMENT = 0x10000;

function listed(makefile: string, name: string, pattern: RegExp): string[] {
	const start = makefile.indexOf(`\n${name} =\\`);
	if (start < 0) return [];
	const end = makefile.indexOf("\n\n", start + 1);
	return [...makefile.slice(start, end).matchAll(pattern)].map((match) => match[1]);
}

/** @returns our modules in the build, sorted by name */
export function ownModules(makefile: string): string[] {
	const modules = listed(makefile, "MODULES", /\$\(MODULES_DIR\)\/(.*)\.xsb/g);
	return modules.filter((module) => OWN.test(module)).sort();
}

/** Each of our modules must lie in flash; otherwise it costs RAM and time at each start. A program's `main` need not. */
export function findPreloads(makefile: string): string[] {
	const modules = ownModules(makefile);
	if (modules.length === 0) return ["no module of ours is in the build"];
	const preloads = new Set(listed(makefile, "PRELOADS", /-p (.*)\.xsb/g));
	const missing = modules.filter((module) => module !== "main" && !preloads.has(module));
	if (missing.length === 0) return [];
	return [`not preloaded (npm run check -- moddable --write-preload): ${missing.join(", ")}`];
}

/** The memory of XS, as mcconfig passes it to the linker: chunks in bytes, heap and stack in slots. */
function creation(makefile: string) {
	const fields = /^CREATION = -c ([^\n]*)$/m.exec(makefile)?.[1].split(",").map(Number) ?? [];
	const [chunk, chunkIncrement, slots, slotIncrement, stack] = fields;
	return { chunk, chunkIncrement, slots, slotIncrement, stack };
}

/** @returns one line about the memory of XS */
export function creationOf(makefile: string): string {
	const { chunk, slots, stack } = creation(makefile);
	const bytes = chunk + (slots + stack) * SLOT_BYTES;
	return `XS memory: ${chunk} bytes of chunks, ${slots} slots, ${stack} slots of stack: ${bytes} bytes in all`;
}

/** @param makefile of a build that is not translated, because a bundle hides its modules */
export function hasTree(makefile: string): boolean {
	return ownModules(makefile).some((module) => module.startsWith("core/lsm/"));
}

/** An overflow while a member applies an entry stops every member, and again after each boot. @param makefile as for `hasTree` */
export function findStack(makefile: string): string[] {
	const { stack } = creation(makefile);
	const [{ stackSlots }, user] = hasTree(makefile) ? [TREE_MEMORY, "profile F"] : [BOARD_MEMORY, "a member"];
	if (stack >= stackSlots) return [];
	return [
		`the stack of XS has ${stack} slots, but ${user} needs ${stackSlots}: set "creation": { "stack": ${stackSlots} } in your manifest.json`,
	];
}

/** @returns the values of an sdkconfig. mcconfig and Kconfig each have a way of their own to write "n". */
function valuesOf(sdkconfig: string): Map<string, string> {
	const lines = sdkconfig.matchAll(/^(?:(CONFIG_\w+)=(.*)|# (CONFIG_\w+) is not set)$/gm);
	return new Map(Array.from(lines, ([, name, value, unset]) => [name ?? unset, value || "n"]));
}

/**
 * Checks that the memory has a fixed size and fits, and that the settings of sdkconfig.defaults have come through.
 * @param hasMoreRam as `Chip` has it
 */
export function findDevice(makefile: string, sdkconfig: string, hasMoreRam = false): string[] {
	const problems: string[] = [];
	const { chunk, chunkIncrement, slots, slotIncrement } = creation(makefile);
	if (chunkIncrement !== 0 || slotIncrement !== 0) problems.push("XS memory may grow");
	if (!hasMoreRam && !(chunk <= POOL_BYTES_MAX && slots * SLOT_BYTES <= POOL_BYTES_MAX))
		problems.push("a pool is larger than a free block of an ESP32");
	if (!hasMoreRam && !(chunk + slots * SLOT_BYTES <= POOLS_BYTES_MAX))
		problems.push("both pools are larger than 157,696 bytes");

	const values = valuesOf(sdkconfig);
	for (const [name, value] of [
		["CONFIG_ESP_TASK_WDT_EN", "y"],
		["CONFIG_ESP_TASK_WDT_PANIC", "y"],
		["CONFIG_ESP_SYSTEM_PANIC_PRINT_REBOOT", "y"],
		["CONFIG_ESP_WIFI_STA_DISCONNECTED_PM_ENABLE", "n"],
		[
			/^USE_USB = [12]$/m.test(makefile) ? "CONFIG_ESP_CONSOLE_USB_SERIAL_JTAG" : "CONFIG_ESP_CONSOLE_UART_DEFAULT",
			"y",
		],
	])
		if (values.get(name) !== value) problems.push(`${name} is ${values.get(name) ?? "not set"}, not ${value}`);
	if (!(Number(values.get("CONFIG_ESP_TASK_WDT_TIMEOUT_S")) >= 2))
		problems.push("the watchdog is not above the longest erase");
	if (["ALWAYS", "ON_POWER_ON"].some((when) => values.get(`CONFIG_BOOTLOADER_SKIP_VALIDATE_${when}`) === "y"))
		problems.push("the boot loader does not check the image");
	const buffers = (kind: string) => Number(values.get(`CONFIG_ESP_WIFI_${kind}_RX_BUFFER_NUM`));
	if (!(buffers("DYNAMIC") >= buffers("STATIC"))) problems.push("Wi-Fi has fewer dynamic buffers than static ones");
	return problems;
}

/** @param config the module mc/config. Many targets animate their LED every 33 ms, in the node's engine. */
export function findRainbow(config: string): string[] {
	return /"rainbow":\s*true/.test(config) ? ["the target runs a rainbow on its LED"] : [];
}

/**
 * @returns the linker's warnings: module state that would lie in flash. It leaves out the SDK's own modules, and the empty
 * prototype of each generator function, the only kind of prototype that the linker does not freeze
 */
export function ownWarnings(output: string): string[] {
	return output
		.split("\n")
		.filter((line) => /^### (warning|error)/.test(line))
		.filter((line) => !line.startsWith("### warning: embedded:") && !line.endsWith(".prototype: not frozen"));
}

/** The total size of all preloaded modules, classes and functions, including the SDK's. */
export interface Linked {
	/** Read-only slots, in flash. */
	readonly slots: number;
	readonly slotBytes: number;
	/** Slots that the program may write; they are copied to RAM. */
	readonly aliases: number;
	readonly aliasBytes: number;
	readonly keys: number;
}

function defined(linked: string, name: string): number {
	const match = new RegExp(`#define ${name} (\\d+)`).exec(linked);
	if (match === null) throw new Error(`the linker's output has no ${name}`);
	return Number(match[1]);
}

/** @param linked the C file that xsl writes */
export function findLink(linked: string): Linked {
	const slots = defined(linked, "mxHeapCount");
	const aliases = defined(linked, "mxAliasCount");
	return {
		slots,
		slotBytes: slots * SLOT_BYTES,
		aliases,
		aliasBytes: aliases * ALIAS_BYTES,
		keys: defined(linked, "mxKeysCount"),
	};
}

/**
 * @param csv a partition table of ESP-IDF in which every offset is given
 * @param application the last application partition
 */
export function findPartitions(csv: string, application: string, flashMegabytes = 4, journalMegabytes = 1): string[] {
	const problems: string[] = [];
	const rows = csv
		.split("\n")
		.filter((line) => line.trim() !== "" && !line.startsWith("#"))
		.map((line) => line.split(",").map((field) => field.trim()))
		.map(([name, type, , offset, size]) => ({ name, type, offset: Number(offset), size: Number(size) }));
	let end = FIRST_FREE;
	for (const { name, type, offset, size } of rows) {
		if (!(offset >= end && size > 0)) problems.push(`partition ${name} overlaps the one before it`);
		if (offset % (type === "app" ? APPLICATION_ALIGNMENT : SECTOR_BYTES) !== 0)
			problems.push(`partition ${name} is not aligned`);
		end = offset + size;
	}
	if (end > flashMegabytes * MEGABYTE) problems.push(`the partitions are larger than ${flashMegabytes} MB`);
	const journal = rows.find((row) => row.name === "balsa");
	if (journal?.size !== journalMegabytes * MEGABYTE || journal.type !== "data")
		problems.push(`there is no data partition balsa of ${journalMegabytes} MiB`);
	if (!rows.some((row) => row.name === application && row.type === "app"))
		problems.push(`there is no application ${application}`);
	return problems;
}
