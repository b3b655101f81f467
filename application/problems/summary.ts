/**
 * Each board reports its problems in a list of limited size, which may be too short to name all alarms of the site. Such
 * a list begins with a summary, which has a short hash for each alarm that the board raises or clears. So a reader
 * still learns the state of an alarm whose own entry was cut off.
 *
 * The summary is sent as the name of a SITE_CLEARED entry, which no list shows.
 */
import { crc32c } from "../../core/bytes.ts";
import { countedBytes, NAME_BYTES_MAX } from "../../core/text/problem-report.ts";
import type { Finding, Problem } from "../../core/wire/problems.ts";

const MARK = "\t\t";
const HASHES_MAX = 20;

/**
 * @returns a three-character ASCII hash of an alarm's name and state. The first character is from a different range
 * than the others, so that a search in concatenated hashes never matches across two of them
 */
export function hashOf(code: string, name: string): string {
	const bytes = countedBytes(name, NAME_BYTES_MAX);
	const crc = crc32c(code === "SITE_RAISED" ? 1 : 0, bytes, 0, bytes.length);
	return String.fromCharCode(32 + (crc & 31), 64 + ((crc >> 5) & 63), 64 + ((crc >> 11) & 63));
}

/**
 * Prepends a summary, an entry with a hash of each raised or cleared alarm of the site, to a board's problem report. The
 * summary is omitted if it cannot hold all raised alarms.
 * @param own the report's entries, with raised alarms first
 */
export function withSummary(own: readonly Finding[]): readonly Finding[] {
	if (own[HASHES_MAX]?.code === "SITE_RAISED") return own;
	const words = own.filter(({ code }) => code === "SITE_RAISED" || code === "SITE_CLEARED").slice(0, HASHES_MAX);
	return [
		{ code: "SITE_CLEARED", name: MARK + words.map(({ code, name }) => hashOf(code, name)).join(""), text: "" },
		...own,
	];
}

export function isSummary({ code, name }: Problem): boolean {
	return code === "SITE_CLEARED" && name.startsWith(MARK);
}
