/**
 * Decides which lines are evicted from the stored list of events to make room for a new line. They are evicted in this
 * order, and within each class the oldest first:
 *
 *   1. past events that have at least REPEATS newer repeats
 *   2. other past events, and last of them the alarms that SPARE_ALARMS keeps
 *   3. Balsa's own active problems
 *   4. an active or recent alarm that another board's line also records
 *   5. the newest four lines, so that many active problems still leave room for new events
 *   6. the other active or recent alarms
 *   7. the newest four alarms
 *
 * Any two lines fit into a shard, so the last class is never evicted.
 */
import { bytesOf } from "../../core/client/recipes/names.ts";
import { isAlarm, isSameSubject, type Line, repeatIn, SHARD_BYTES, STANDING, serialOf, textOfLine } from "./lines.ts";

/** How many repeats of one event are kept when the list of events is full. Older repeats are evicted first. */
export const REPEATS = 3;
const RECENT_ALARMS = 4;
/**
 * When the event log is full, this many alarms beyond the newest four are evicted only after the other past events. The
 * newest four may all describe one incident, because boards that were cut off from each other may each record it.
 */
const SPARE_ALARMS = RECENT_ALARMS - 1;
const LAST_LINES = 4;

/** The events in each key (shard) of the stored list; undefined for a key that is not in the store. */
export type Shards = readonly (readonly Line[] | undefined)[];

/** The new content of one of the keys (shards) that hold the list of events. */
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

/** @param serialIn gives the serial number by which a line (one stored event) is sorted */
function newestFirst(lines: readonly Line[], serialIn: (line: Line) => number): Line[] {
	const ranked = lines.map((line) => ({ line, serial: serialIn(line) }));
	return ranked.sort((one, other) => other.serial - one.serial).map(({ line }) => line);
}

/**
 * Drops duplicates: an alarm is left out if it was still active when the same alarm began on another board.
 * @param alarms sorted with the newest first
 */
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
	const newest = distinct.slice(0, RECENT_ALARMS);
	const recent = alarms.slice(0, RECENT_ALARMS);
	const surplus: Line[] = [];
	const past: Line[] = [];
	const faults: Line[] = [];
	const copies: Line[] = [];
	const last: Line[] = [];
	const active: Line[] = [];
	const newer: Line[] = [];
	for (const line of newestFirst(lines, lastSerialOf)) {
		const isRepeated = repeatIn(newer, line, REPEATS - 1);
		newer.push(line);
		if (newest.includes(line)) continue;
		const isPast = line.end !== STANDING && !recent.includes(line);
		if (!isPast && distinct.includes(line)) active.push(line);
		else if (newer.length <= LAST_LINES && !isRepeated) last.push(line);
		else if (isPast) (isRepeated ? surplus : past).push(line);
		else (isAlarm(line) ? copies : faults).push(line);
	}
	const spares = distinct.filter((line) => past.includes(line)).slice(0, SPARE_ALARMS);
	const rest = past.filter((line) => !spares.includes(line));
	return newest.concat(active, last, copies, faults, spares, rest, surplus).reverse();
}

/**
 * Adds an event to one of the keys (shards) that hold the event log, evicting other events from that key if necessary.
 * @returns undefined if no room can be made
 */
export function withLine(shards: Shards, added: Line): Edit | undefined {
	const all = linesOf(shards);
	const edits = shards.flatMap((lines, shard) => (lines ? { shard, lines: lines.concat(added) } : []));
	const sizes = edits.map(({ lines }) => bytesOfLines(lines).length);
	const roomy = edits.find((_, at) => sizes[at] <= SHARD_BYTES);
	if (roomy) return roomy;
	for (const victim of victimsAmong(all.concat(added))) {
		if (victim === added) continue;
		const at = edits.findIndex(({ lines }) => lines.includes(victim));
		const { lines } = edits[at];
		sizes[at] -= bytesOfLines(lines.splice(lines.indexOf(victim), 1)).length;
		if (sizes[at] <= SHARD_BYTES) return edits[at];
	}
	return undefined;
}

/**
 * Changes an active problem's entry in the stored list of events.
 * @param line the entry, which must be in one of the list's keys (`shards`)
 */
export function withChange(shards: Shards, line: Line, change: Partial<Line>): Edit {
	const shard = shards.findIndex((lines) => lines?.includes(line));
	return { shard, lines: (shards[shard] ?? []).map((one) => (one === line ? { ...line, ...change } : one)) };
}
