/** Runs functions of two parameters with every pair of awkward values, on any engine, and prints a digest of the results. */

// biome-ignore lint/suspicious/noExplicitAny: operators must meet values that their types forbid.
type Any = any;
type Case = (a: Any, b: Any) => unknown;

export interface Cases {
	/** By source text. A case that has no `b` in its text runs with only one `b`. */
	cases(): readonly (readonly [text: string, run: Case])[];
	/** Calls a case, so that its caller is translated too. */
	through(run: Case, a: unknown, b: unknown): unknown;
}

/** Scripts that a value runs count here. So a side effect that happens twice, or never, changes the digest. */
let effects: number;

function count<T>(value: T): T {
	effects++;
	return value;
}

class Point {
	field = 1;
	get total(): number {
		return count(this.field);
	}
	method(a: unknown): unknown {
		return count(a);
	}
}

function numbers(): number[] {
	// XS keeps a whole number from a Float64Array as a double.
	const doubles = Float64Array.of(0, 1, -1, 0x7fffffff);
	const edges = [0x7fffffff, -0x7fffffff, -0x80000000 | 0, 2 ** 31, 2 ** 32 - 1, 2 ** 32, 2 ** 53, -(2 ** 31) - 1];
	return [0, -0, 1, -1, 2, 33, 0.5, -1.5, ...doubles, ...edges, Number.NaN, Infinity, -Infinity];
}

function objects(): Any[] {
	const accessor = { get: () => count(7), set: count };
	const holes = [5, 6, 7];
	delete holes[1];
	return [
		{ field: 3, total: 4, valueOf: () => count(2) },
		Object.freeze({ field: 1 }),
		Object.create({ field: 9 }),
		Object.defineProperties({}, { field: accessor, total: { set: count }, 1: accessor }),
		new Proxy({ field: 1 }, { get: (target: Any, key) => (key === "field" ? count(5) : target[key]) }),
		new Point(),
		holes,
		Object.defineProperty([5, 6], 1, accessor),
		Object.freeze([5, 6]),
		Uint8Array.of(4, 5, 6, 7).subarray(1, 3),
		Uint16Array.of(5, 0xffff),
		Uint32Array.of(5, 0xffffffff),
		Int32Array.of(5, -6),
		Float64Array.of(0.5, -0),
	];
}

/** `runCases` makes them, because a board has the top level of a module in flash. */
let bits: Float64Array;
let words: Int32Array;
const mix = (digest: number, word: number): number => ((Math.imul(digest, 0x01000193) ^ word) + (digest >>> 15)) | 0;

function digestOf(digest: number, value: unknown, all: readonly unknown[]): number {
	if (typeof value === "number" && !Number.isNaN(value)) {
		bits[0] = value;
		return mix(mix(digest, words[0]), words[1]);
	}
	if (typeof value === "object" || typeof value === "function") return mix(digest, all.indexOf(value));
	const text = String(value);
	let result = mix(digest, typeof value === "string" ? 1 : 2);
	for (let i = 0; i < text.length && i < 24; i++) result = mix(result, text.charCodeAt(i));
	return result;
}

/** Prints a line for each case, with a digest for each `a`. */
export function runCases({ cases, through }: Cases, print: (line: string) => void): void {
	bits = new Float64Array(1);
	words = new Int32Array(bits.buffer);
	for (const [text, run] of cases()) {
		const all = [...numbers(), undefined, null, true, false, "", "1", "field", ...objects()];
		const seconds = /\bb\b/.test(text) ? all : [undefined];
		effects = 0;
		const digests = all.map((a, row) =>
			seconds.reduce((digest: number, b, column) => {
				try {
					const result = (row + column) % 2 === 0 ? run(a, b) : through(run, a, b);
					return mix(digestOf(digest, result, all), effects);
				} catch (error) {
					return mix(digestOf(digest, (error as Error).name, all), effects);
				}
			}, 0),
		);
		print(`${text.slice(0, 200)} gives ${digests.map((digest) => (digest >>> 0).toString(36)).join(" ")}`);
	}
}
