/** How often the Bloom filters of tables err, beside their formula. */
import { probe } from "../../core/bytes.ts";
import { keyHash, LINE_BITS, LINE_BYTES, lineOf, PROBES } from "../../core/lsm/filter.ts";
import { filterLines } from "../../core/lsm/tables.ts";

/** As in a table of profile F whose pairs have 39 bytes. */
const KEYS_PER_TABLE = 75;
const LINES = filterLines(4096);

export interface FilterErrors {
	/** Of so many lookups of keys that are there. As many look for keys that are not. */
	readonly lookups: number;
	readonly falseNegatives: number;
	readonly falsePositiveRate: number;
	readonly formula: number;
}

function power(base: number, exponent: number): number {
	let result = 1;
	for (let left = exponent; left > 0; left--) result *= base;
	return result;
}

/**
 * The rate of a plain filter of one line, (1 - (1 - 1/m)^(k i))^k, weighted by how often a line has i keys (Putze, Sanders
 * and Singler, 2007, formula 3, with the binomial distribution).
 */
function formula(): number {
	let weight = power(1 - 1 / LINES, KEYS_PER_TABLE);
	let rate = 0;
	for (let keys = 0; keys <= KEYS_PER_TABLE; keys++) {
		rate += weight * power(1 - power(1 - 1 / LINE_BITS, PROBES * keys), PROBES);
		weight *= (KEYS_PER_TABLE - keys) / (keys + 1) / (LINES - 1);
	}
	return rate;
}

/** Fills one filter after the other with decimal keys that follow each other, and asks for those and for those between. */
export function measureFilter(lookups: number): FilterErrors {
	const filter = new Uint8Array(LINES * LINE_BYTES);
	const key = new Uint8Array(9);
	const ask = (number: number, sets: boolean): boolean => {
		for (let at = key.length - 1, rest = number; at >= 0; at--, rest = Math.floor(rest / 10))
			key[at] = 48 + (rest % 10);
		const hashed = keyHash(key, 0, key.length);
		return probe(filter, lineOf(hashed, LINES), LINE_BITS, hashed, PROBES, sets);
	};
	let falseNegatives = 0;
	let falsePositives = 0;
	let first = 0;
	for (; first < lookups; first += KEYS_PER_TABLE) {
		filter.fill(0);
		for (let number = first; number < first + KEYS_PER_TABLE; number++) ask(2 * number, true);
		for (let number = first; number < first + KEYS_PER_TABLE; number++) {
			if (!ask(2 * number, false)) falseNegatives++;
			if (ask(2 * number + 1, false)) falsePositives++;
		}
	}
	return { lookups: first, falseNegatives, falsePositiveRate: falsePositives / first, formula: formula() };
}
