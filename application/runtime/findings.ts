/** A member's list of its own problems. The list is never changed in place, so an empty one allocates nothing. */
import type { Finding } from "../../core/wire/problems.ts";

export const NONE: readonly never[] = Object.freeze([]);

/** Adds a problem to a list, unless the list has one with the same code and name. Alarms come first. */
export function plus(found: readonly Finding[], one: Finding | undefined): readonly Finding[] {
	if (one === undefined) return found;
	let alarms = 0;
	for (let at = 0; at < found.length; at++) {
		if (found[at].code === one.code && found[at].name === one.name) return found;
		if (found[at].code === "ALARM") alarms++;
	}
	const longer = found.slice();
	longer.splice(one.code === "ALARM" ? alarms : found.length, 0, one);
	return longer;
}
