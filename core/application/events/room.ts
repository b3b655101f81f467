/** Decides which lines give way to a new one. */
import { bytesOf } from "../../client/recipes/names";
import { type Line, repeatIn, SHEET_BYTES, SHEETS, STANDING, serialOf, textOfLine } from "./lines";

/** A cause can push other lines out only to keep so many of its own. */
export const REPEATS = 3;
/** Standing problems never give way, because they would be listed again. So they get only a part of the room. */
const STANDING_BYTES_MAX = (SHEETS * SHEET_BYTES) / 2;

/** The lines of each sheet; undefined for one whose key is missing. */
export type Sheets = readonly (readonly Line[] | undefined)[];

/** The new content of one sheet. */
export interface Edit {
	readonly sheet: number;
	readonly lines: readonly Line[];
}

export function linesOf(sheets: Sheets): Line[] {
	return sheets.flatMap((lines) => lines ?? []);
}

export function bytesOfLines(lines: readonly Line[]): Uint8Array {
	return bytesOf(lines.map(textOfLine).join(""));
}

export function lastSerialOf({ begin, end }: Line): number {
	return serialOf(end) || serialOf(begin);
}

/** @returns the lines that may give way: first those with enough newer repeats, and then the others, the oldest first */
function victimsAmong(lines: readonly Line[], added: Line): Line[] {
	const [surplus, kept]: Line[][] = [[], [added]];
	const ranked = lines.map((line) => ({ line, serial: lastSerialOf(line) }));
	for (const { line } of ranked.sort((one, other) => other.serial - one.serial))
		(repeatIn(kept, line, REPEATS - 1) ? surplus : kept).push(line);
	return kept
		.concat(surplus)
		.reverse()
		.filter((line) => line !== added && line.end !== STANDING);
}

/** Only the first sheet that gets enough room really loses its lines. @returns undefined if none does */
export function withLine(sheets: Sheets, added: Line): Edit | undefined {
	const all = linesOf(sheets);
	const standing = all.concat(added).filter(({ end }) => end === STANDING);
	if (added.end === STANDING && bytesOfLines(standing).length > STANDING_BYTES_MAX) return undefined;
	const edits = sheets.flatMap((lines, sheet) => (lines ? { sheet, lines: lines.concat(added) } : []));
	const sizes = edits.map(({ lines }) => bytesOfLines(lines).length);
	const roomy = edits.find((_, at) => sizes[at] <= SHEET_BYTES);
	if (roomy) return roomy;
	for (const victim of victimsAmong(all, added)) {
		const at = edits.findIndex(({ lines }) => lines.includes(victim));
		const { lines } = edits[at];
		sizes[at] -= bytesOfLines(lines.splice(lines.indexOf(victim), 1)).length;
		if (sizes[at] <= SHEET_BYTES) return edits[at];
	}
	return undefined;
}

/** @param line a standing problem, which one of the sheets has */
export function withEnd(sheets: Sheets, line: Line, end: string): Edit {
	const sheet = sheets.findIndex((lines) => lines?.includes(line));
	return { sheet, lines: (sheets[sheet] ?? []).map((one) => (one === line ? { ...line, end } : one)) };
}
