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
	private hash = 0;
	private readonly bits = new Float64Array(1);
	private readonly words = new Int32Array(this.bits.buffer);
	private readonly known: readonly unknown[];

	/** @param known the objects that it can tell apart */
	constructor(known: readonly unknown[]) {
		this.known = known;
	}

	/** Uses only integers, because the processor of a chip needs hundreds of instructions for an operation on doubles. */
	mix(word: number): this {
		const { hash } = this;
		this.hash = Math.imul(hash ^ (hash >>> 15) ^ word, 0x01000193) ^ 0x2545f491;
		return this;
	}

	/** The last word tells the type. */
	add(value: unknown): this {
		if (value === true || value === false) return this.mix(value ? 4 : 5);
		if (value === undefined) return this.mix(6);
		if (typeof value === "number") {
			if (value === (value | 0) && value !== 0) return this.mix(value).mix(1);
			if (Number.isNaN(value)) return this.mix(2);
			this.bits[0] = value;
			return this.mix(this.words[0]).mix(this.words[1]).mix(3);
		}
		if (typeof value !== "string") return this.mix(this.known.indexOf(value)).mix(value === null ? 7 : 8);
		for (let i = 0; i < value.length && i < 24; i++) this.mix(value.charCodeAt(i));
		return this.mix(9);
	}

	/** @returns the hash of the values since the last call */
	take(): number {
		const { hash } = this;
		this.hash = 0;
		return hash;
	}
}

/** Prints a line for each case, with a digest for each `a`. */
export function runCases(cases: Cases, print: (line: string) => void): void {
	const primitives = [...numbers(), undefined, null, true, false, "", "1", "field"];
	for (const [i, text] of cases.texts().entries()) {
		const run = cases[`case${i}`];
		const all = primitives.concat(objects());
		const seconds = /\bb\b/.test(text) ? all : [undefined];
		const digest = new Digest(all);
		effects = 0;
		const digests = all.map((a, row) => {
			// An iterator would cost an emulated processor more than the case.
			for (let column = 0; column < seconds.length; column++) {
				const b = seconds[column];
				try {
					digest.add((row + column) & 1 ? cases.through(run, a, b) : run(a, b));
				} catch (error) {
					digest.add((error as Error).name);
				}
				digest.mix(effects);
			}
			return digest.take();
		});
		print(`${text.slice(0, 200)} gives ${digests.join(" ")}`);
	}
}
