/**
 * Decides which lines give way to a new one. They do so in this order, and within each class the oldest first:
 *
 *   1. those with enough newer repeats     4. an active or recent alarm that another board's line also tells of
 *   2. other past events                   5. the other active alarms
 *   3. Balsa's own active problems         6. the newest four alarms
 *
 * Any two lines fit into a shard, so the last class never has to give way.
 */
import { bytesOf } from "../../client/recipes/names";
import {
	isAlarm,
	isSameSubject,
	type Line,
	repeatIn,
	SHARD_BYTES,
	SHARDS,
	STANDING,
	serialOf,
	textOfLine,
} from "./lines";

/** A cause can push other lines out only to keep so many of its own. */
export const REPEATS = 3;
const RECENT_ALARMS = 4;
/** Below level 7, active problems never give way, because older boards would list them again. So they get only this room. */
const STANDING_BYTES_MAX = (SHARDS * SHARD_BYTES) / 2;

/** The lines of each shard; undefined for one whose key is missing. */
export type Shards = readonly (readonly Line[] | undefined)[];

/** The new content of one shard. */
export interface Edit {
	readonly shard: number;
	readonly lines: readonly Line[];
}

export function linesOf(shards: Shards): Line[] {
	return shards.flatMap((lines) => lines ?? []);
}

export function bytesOfLines(lines: readonly Line[]): Uint8Array {
	return bytesOf(lines.map(textOfLine).join(""));
}

export function lastSerialOf({ begin, end }: Line): number {
	return serialOf(end) || serialOf(begin);
}

/** @param serialIn gives the age of a line */
function newestFirst(lines: readonly Line[], serialIn: (line: Line) => number): Line[] {
	const ranked = lines.map((line) => ({ line, serial: serialIn(line) }));
	return ranked.sort((one, other) => other.serial - one.serial).map(({ line }) => line);
}

/** @param alarms the newest first @returns those that were not active any more when the same alarm began on another board */
function withoutCopies(alarms: readonly Line[]): Line[] {
	const kept: Line[] = [];
	for (const line of alarms) {
		const endSerial = serialOf(line.end) || Infinity;
		if (!kept.some((later) => isSameSubject(later, line) && serialOf(later.begin) < endSerial)) kept.push(line);
	}
	return kept;
}

function victimsAmong(lines: readonly Line[]): Line[] {
	const alarms = newestFirst(lines.filter(isAlarm), ({ begin }) => serialOf(begin));
	const distinct = withoutCopies(alarms);
	const [newest, recent] = [distinct.slice(0, RECENT_ALARMS), alarms.slice(0, RECENT_ALARMS)];
	const [surplus, past, faults, copies, active, newer]: Line[][] = [[], [], [], [], [], []];
	for (const line of newestFirst(lines, lastSerialOf)) {
		const isRepeated = repeatIn(newer, line, REPEATS - 1);
		newer.push(line);
		if (newest.includes(line)) continue;
		if (line.end !== STANDING && !recent.includes(line)) (isRepeated ? surplus : past).push(line);
		else (distinct.includes(line) ? active : isAlarm(line) ? copies : faults).push(line);
	}
	return newest.concat(active, copies, faults, past, surplus).reverse();
}

/** Only the first shard that gets enough room really loses its lines. @returns undefined if none does */
export function withLine(shards: Shards, added: Line, mayDropActive = false): Edit | undefined {
	const all = linesOf(shards);
	const standing = all.concat(added).filter(({ end }) => end === STANDING);
	if (!mayDropActive && added.end === STANDING && bytesOfLines(standing).length > STANDING_BYTES_MAX) return undefined;
	const edits = shards.flatMap((lines, shard) => (lines ? { shard, lines: lines.concat(added) } : []));
	const sizes = edits.map(({ lines }) => bytesOfLines(lines).length);
	const roomy = edits.find((_, at) => sizes[at] <= SHARD_BYTES);
	if (roomy) return roomy;
	for (const victim of victimsAmong(all.concat(added))) {
		if (victim === added || (victim.end === STANDING && !mayDropActive)) continue;
		const at = edits.findIndex(({ lines }) => lines.includes(victim));
		const { lines } = edits[at];
		sizes[at] -= bytesOfLines(lines.splice(lines.indexOf(victim), 1)).length;
		if (sizes[at] <= SHARD_BYTES) return edits[at];
	}
	return undefined;
}

/** @param line a standing problem, which one of the shards has */
export function withChange(shards: Shards, line: Line, change: Partial<Line>): Edit {
	const shard = shards.findIndex((lines) => lines?.includes(line));
	return { shard, lines: (shards[shard] ?? []).map((one) => (one === line ? { ...line, ...change } : one)) };
}
