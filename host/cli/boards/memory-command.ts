/** The command esp32 memory: says whether the program of the project in the current folder fits its chip. */
import { resolve } from "node:path";
import type { Command } from "commander";
import type { Memory } from "../../build/chip/memory.ts";
import { setUpBoards } from "../../build/emulated/set-up.ts";
import { partsOf } from "../../build/moddable/manifest.ts";
import { example } from "../../terminal/help.ts";
import type { Output } from "../../terminal/output.ts";
import { integer } from "../../terminal/parse.ts";

const MINUTES_MAX = 3 * 24 * 60;

function linesOf({
	freeBytes,
	freeChunkBytes,
	freeSlotBytes,
	outputs,
	seconds,
	shrinksBytesPerHour,
	stackBytes,
	stackBytesMax,
}: Memory): string[] {
	return [
		`ran         ${seconds} simulated seconds`,
		`outputs     ${outputs.length === 0 ? "no pin" : outputs.map((pin) => `pin ${pin}`).join(", ")} went on`,
		`free        ${freeBytes} bytes at least: ${freeSlotBytes} for objects, ${freeChunkBytes} for strings, arrays and buffers`,
		`trend       ${shrinksBytesPerHour === 0 ? "steady" : `shrinks by ${shrinksBytesPerHour} bytes an hour`}`,
		`stack       about ${stackBytes} of ${stackBytesMax} bytes in the deepest call`,
	];
}

async function measure({ json, minutes }: { json?: boolean; minutes: number }, output: Output): Promise<void> {
	const manifest = resolve("manifest.json");
	// Install nothing for a folder that is no project.
	partsOf(manifest, "esp32");
	setUpBoards(process.stderr);
	output.error(`building the image, and running it for ${minutes} simulated minutes`);
	// The parser and the bundler are optional dependencies.
	const { measureMemory } = await import("../../build/chip/memory.ts");
	const report = (line: string) => /^(compiled|simulated)/.test(line) && output.error(line);
	const { output: _, stackWarning, ...memory } = await measureMemory(manifest, { minutes, report });
	output.out(`${json ? JSON.stringify(memory) : linesOf(memory).join("\n")}\n`);
	if (stackWarning !== undefined) output.error(stackWarning);
	if (memory.shrinksBytesPerHour === 0) return;
	const hours = Math.ceil(memory.freeBytes / memory.shrinksBytesPerHour);
	output.error(
		`MEMORY_SHRINKS: at this rate, each board runs out of memory within ${hours} h. Look for a list, a map or timers that only grow. If the growth has a limit, raise --minutes until the run reaches it`,
	);
}

export function addMemoryCommand(esp32: Command, output: Output): void {
	esp32
		.command("memory")
		.option("--minutes <count>", "how long the program runs, in simulated time", integer(1, MINUTES_MAX), 10)
		.option("--json", "print the figures as a JSON object")
		.description("Run the program in XS with the memory of its chip, and print how much stays free.")
		.addHelpText("after", "\nIt needs no SDK. Like `balsa start`, it first installs QEMU and the compilers.")
		.addHelpText("after", example("esp32 memory", "esp32 memory --minutes 240 --json"))
		.action((options: { json?: boolean; minutes: number }) => measure(options, output));
}
