/**
 * The list of events in the store. It has four keys, the shards, whose values are padded to a fixed size, so that they
 * can be overwritten even in a full store. Each event is one line, in any shard. A line's fields are separated by tabs:
 *
 *   kind  board  begin      end            name       text
 *   1     0      7.tnq3c0   9.tnq4k0       pit        too high    a problem, by its position in PROBLEM_CODES
 *   11    2      a.0        -------------                         an active problem, with room for its end
 *   R     1      b.tnq5a0                             1           a restart, by its position in RESETS, or BY_CRASH
 *   T     1      c.tnq5a9                  sump                   a takeover
 *   C     3      d.tnq600                  sump/mode  off         a value changed on the boards' web page
 *
 * A problem that several boards have from one cause has a single line, with board 0. So has a job that no board can run,
 * and its text begins with STOPPED.
 *
 * `begin` and `end` are stamps: a serial number, a dot, and the seconds since 1970 (0 if unknown), both in base 36.
 */

import { OWN_ALARM } from "../problems/reporting.ts";

export const EVENTS = "balsa/alerts/events/";
export const SHARDS = 4;
export const SHARD_BYTES = 208;

const ALARM = "1";
export const RESTART = "R";
export const TAKEOVER = "T";
export const CHANGE = "C";
export const BY_CRASH = "c";
export const STANDING = "-------------";
/** Tells a job that no board can run from the faults of several boards, which release 0.8.0 merges into a like line. */
export const STOPPED = "\v";

/** What identifies an event. An event with the same kind, board and name as another counts as a repeat of it. */
export interface Cause {
	readonly kind: string;
	readonly board: number;
	readonly name: string;
}

export interface Line extends Cause {
	readonly begin: string;
	readonly end: string;
	readonly text: string;
}

/**
 * @returns true for an alarm that the user's program has raised, as opposed to Balsa's own problems and other events
 */
export function isAlarm({ kind, name }: Cause): boolean {
	return kind === ALARM && name !== OWN_ALARM;
}

/** @returns true if two events have the same kind and name, whatever their boards */
export function isSameSubject(one: Cause, other: Cause): boolean {
	return one.kind === other.kind && one.name === other.name;
}

export function isSameCause(one: Cause, other: Cause): boolean {
	return one.board === other.board && isSameSubject(one, other);
}

/**
 * Finds an event with the same kind, board and name as `cause`. It uses a loop, because the build cannot optimize a
 * callback.
 * @param skips how many matches to skip
 */
export function repeatIn<One extends Cause>(all: readonly One[], cause: Cause, skips: number): One | undefined {
	const { name } = cause;
	for (let at = 0, left = skips, end = all.length; at < end; at++)
		if (all[at].name === name && isSameCause(all[at], cause) && left-- === 0) return all[at];
	return undefined;
}

export function stampOf(serial: number, utcMs: number): string {
	return `${serial.toString(36)}.${Math.floor(utcMs / 1000).toString(36)}`;
}

/** @returns the serial number of an event's begin or end stamp, "serial.seconds"; 0 if the stamp is not set */
export function serialOf(stamp: string): number {
	return stamp === "" || stamp === STANDING ? 0 : Number.parseInt(stamp, 36) || 0;
}

/** @returns the time in an event's timestamp, in milliseconds since 1970; 0 if it is unknown */
export function utcMsOf(stamp: string): number {
	return 1000 * serialOf(stamp.slice(stamp.indexOf(".") + 1));
}

export function textOfLine({ begin, board, end, kind, name, text }: Line): string {
	// Use `concat`, because a template literal would allocate a string for each part, and the garbage collections would
	// make the turn longer.
	return kind.concat(`\t${board}\t`, begin, "\t", end, "\t", name, "\t", text, "\n");
}

/** Parses a shard, one of the stored values that hold the event history. It skips padding and malformed lines. */
export function linesIn(shard: string): Line[] {
	const lines: Line[] = [];
	for (const row of shard.split("\n")) {
		// Destructure as an object, because array destructuring would make XS run an iterator.
		const { 0: kind, 1: board, 2: begin, 3: end, 4: name, 5: text } = row.split("\t");
		if (text !== undefined && serialOf(begin) > 0 && +board >= 0 && begin.length + end.length <= 2 * STANDING.length)
			lines.push({ kind, board: +board, begin, end, name, text });
	}
	return lines;
}
