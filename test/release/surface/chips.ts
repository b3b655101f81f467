/** What only the image of a chip has. It is read from the sources, and test/platform/moddable checks what they do. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const FOLDER = join(import.meta.dirname, "../../../platform/moddable");

function found(file: string, pattern: RegExp): string[] {
	return Array.from(readFileSync(join(FOLDER, file), "utf8").matchAll(pattern), (match) => match.slice(1).join(" "));
}

/** A board that is flashed again must find its journal and its settings. */
function partitionLines(table: string): string[] {
	return found(table, /^(balsa|nvs), +(\w+), +(\w+), +(\w+), +(\w+)/gm).map((row) => `partition of ${table}: ${row}`);
}

/** The command needs an emulator, so its fields come from the types of what it prints. */
function memoryLines(): string[] {
	return ["memory", "stack"]
		.flatMap((name) => found(`../../host/build/chip/${name}.ts`, /^export interface (?:Memory|Stack) (.*?)^}/gms))
		.flatMap((fields) => fields.match(/(?<=^\treadonly )\w+/gm) ?? [])
		.map((field) => `json esp32 memory --json: .${field}`);
}

export function chipLines(): string[] {
	return [
		...readdirSync(FOLDER).flatMap((name) => (name.endsWith(".csv") ? partitionLines(name) : [])),
		...found("job-outputs.c", /MODDEF_(BALSA_KEEPPINS)/g).map((name) => `define ${name}`),
		...memoryLines(),
		...found("alerts/post.c", /set_header\(\w+, "(.*?)", "(.*?)"/g).map((header) => `header of a post: ${header}`),
	];
}
