/**
 * Shows where a firmware spends its instructions, by function and by line of TypeScript:
 *
 *   node --import tsx scripts/measure/profile.ts ENTRY.ts [LINES] [--interpreter]
 *
 * The program runs on the emulated board, which counts instructions, until it exits. A sample is taken every 97,000
 * instructions. The time of native functions and of the engine counts for the line that called them.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../host/paths";
import { sample } from "./samples";

/** The first line of a function, method or constructor in Biome's format. */
const HEAD =
	/^\t?(?:export )?(?:default )?(?:(?:private|public|protected|static|override|readonly|get|set) )*(?:function )?([A-Za-z_#$][\w$]*)\s*(?:<[^>]*>)?\(/;
const NOT_HEADS = new Set(["if", "for", "while", "switch", "return", "assert", "super"]);

const sources = new Map<string, string[]>();

function sourceOf(file: string): string[] {
	let lines = sources.get(file);
	if (lines === undefined) {
		lines = readFileSync(join(ROOT, file), "utf8").split("\n");
		sources.set(file, lines);
	}
	return lines;
}

/** @returns the function around a line: the nearest first line above it with less indentation */
function functionOf(file: string, line: number): string {
	const lines = sourceOf(file);
	for (let i = line - 1; i >= 0; i--) {
		const name = HEAD.exec(lines[i] ?? "")?.[1];
		if (name !== undefined && !NOT_HEADS.has(name) && /[{(,]$/.test(lines[i])) return `${name} (${file})`;
	}
	return `(${file})`;
}

async function main([entry, count = "40"]: string[]): Promise<void> {
	if (entry === undefined) throw new Error("usage: profile.ts ENTRY.ts [LINES] [--interpreter]");
	const { code, output, places, total } = await sample(entry, process.argv.includes("--interpreter") ? "none" : "hot");
	const functions = new Map<string, number>();
	const lines: { place: string; samples: number; text: string }[] = [];
	for (const [place, samples] of places) {
		const [file, line] = place.split(":");
		if (file === "elsewhere") continue;
		const name = functionOf(file, Number(line));
		functions.set(name, (functions.get(name) ?? 0) + samples);
		lines.push({ place, samples, text: sourceOf(file)[Number(line) - 1]?.trim() ?? "" });
	}
	console.log(output);
	const percent = (samples: number) => `${((100 * samples) / total).toFixed(2).padStart(6)} %`;
	console.log(`${total} samples, exit code ${code}; by function:`);
	for (const [name, samples] of [...functions].sort((a, b) => b[1] - a[1]).slice(0, Number(count)))
		console.log(`${percent(samples)}  ${name}`);
	console.log("by line:");
	for (const { place, samples, text } of lines.sort((a, b) => b.samples - a.samples).slice(0, Number(count)))
		console.log(`${percent(samples)}  ${place}  ${text.slice(0, 100)}`);
}

main(process.argv.slice(2).filter((word) => word !== "--interpreter")).catch((error: unknown) => {
	console.error(error instanceof Error ? error.message : error);
	process.exit(1);
});
