/** The keys and values of the benchmark. */

export const KEY = "room/celsius";
export const LONGEST_KEY = "k".repeat(64);
export const JSON_TEXT = `[${'{"a":21.5},'.repeat(23)}1]`;
/** It has characters of one to four bytes. */
const FOREIGN_TEXT = "Küche 21°C → тепло🌡!".repeat(8);

export const TEXTS: readonly (readonly [input: string, key: string, value: string])[] = [
	["short text", KEY, "21.5"],
	["256 bytes of JSON", LONGEST_KEY, JSON_TEXT],
	["256 bytes beyond ASCII", LONGEST_KEY, FOREIGN_TEXT],
];
