/** Runs functions of two parameters with every pair of awkward values, on any engine, and prints a digest of the results. */

// biome-ignore lint/suspicious/noExplicitAny: operators must meet values that their types forbid.
type Any = any;
type Case = (a: Any, b: Any) => unknown;

export interface Cases {
	readonly [name: `case${number}`]: Case;
	/** The source of each case. A case that has no `b` in its text runs with only one `b`. */
	texts(): readonly string[];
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

export function numbers(): number[] {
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

/** A hash of values, which tells -0 from 0 and is the same on each engine. */
export class Digest {
	#hash = 0;
	readonly #bits = new Float64Array(1);
	readonly #words = new Int32Array(this.#bits.buffer);
	readonly #known: readonly unknown[];

	/** @param known the objects that it can tell apart */
	constructor(known: readonly unknown[]) {
		this.#known = known;
	}

	#mix(word: number): this {
		this.#hash = ((Math.imul(this.#hash, 0x01000193) ^ word) + (this.#hash >>> 15)) | 0;
		return this;
	}

	add(value: unknown): this {
		if (typeof value === "number" && !Number.isNaN(value)) {
			this.#bits[0] = value;
			return this.#mix(this.#words[0]).#mix(this.#words[1]).#mix(3);
		}
		if (typeof value === "object" || typeof value === "function") return this.#mix(this.#known.indexOf(value));
		const text = String(value);
		for (let i = 0; i < text.length && i < 24; i++) this.#mix(text.charCodeAt(i));
		return this.#mix(typeof value === "string" ? 1 : 2);
	}

	toString(): string {
		return (this.#hash >>> 0).toString(36);
	}
}

/** Prints a line for each case, with a digest for each `a`. */
export function runCases(cases: Cases, print: (line: string) => void): void {
	for (const [i, text] of cases.texts().entries()) {
		const run = cases[`case${i}`];
		const all = [...numbers(), undefined, null, true, false, "", "1", "field", ...objects()];
		const seconds = /\bb\b/.test(text) ? all : [undefined];
		effects = 0;
		const digests = all.map((a, row) => {
			const digest = new Digest(all);
			for (const [column, b] of seconds.entries()) {
				try {
					digest.add((row + column) % 2 === 0 ? run(a, b) : cases.through(run, a, b));
				} catch (error) {
					digest.add((error as Error).name);
				}
				digest.add(effects);
			}
			return digest;
		});
		print(`${text.slice(0, 200)} gives ${digests.join(" ")}`);
	}
}
