/** Maps a position in the bytecode to a line of TypeScript, as a table of C. */
import type { Bundle } from "./bundle.ts";

/** Upper bounds of the table's fields (platform/qemu/engine/image.h). */
const OFFSET_END = 1 << 24;
const LINE_END = 1 << 16;

/** The code from `place` to that of the next row comes from one line. */
interface LineRow {
	readonly file: string;
	readonly line: number;
	readonly place: number;
}

/**
 * @param rows lines "MODULE OFFSET LINE" of the bytecode compiler
 * @param origins of each module's lines, by its name, in the order of the image
 */
export function readLines(rows: string, origins: ReadonlyMap<string, Bundle["origin"]>) {
	const modules = [...origins.keys()];
	const table: LineRow[] = [];
	let last = "";
	for (const row of rows.split("\n")) {
		if (row === "") continue;
		const [name, offset, line] = row.split(" ");
		const origin = origins.get(name)?.(Number(line));
		if (origin === undefined) continue;
		if (Number(offset) >= OFFSET_END || origin.line >= LINE_END)
			throw new Error(`${name} is too large for the line table`);
		const position = `${name} ${origin.file} ${origin.line}`;
		if (position === last) continue;
		last = position;
		table.push({ place: modules.indexOf(name) * OFFSET_END + Number(offset), ...origin });
	}
	return table;
}

/** @returns the text of a C file */
export function linesTable(rows: readonly LineRow[]): string {
	const sources = [...new Set(rows.map(({ file }) => file))];
	return [
		'#include "image.h"',
		"const ImageLine imageLines[] = {",
		...rows.map(({ file, line, place }) => `\t{ ${place}u, ${sources.indexOf(file)}, ${line} },`),
		"\t{ 0, 0, 0 }\n};",
		`const unsigned imageLineCount = ${rows.length};`,
		"const char* const imageFiles[] = {",
		...sources.map((source) => `\t${JSON.stringify(source)},`),
		"\t0\n};",
		`const unsigned imageFileCount = ${sources.length};`,
		"",
	].join("\n");
}
