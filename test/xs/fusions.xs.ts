/**
 * Superinstructions (platform/qemu/engine/fusions.h) do what their sequences do. Each case has a form that the compiler
 * fuses, and one in which a call stands between the instructions. Both meet every kind of value.
 */
import { describe, it } from "./harness";

// biome-ignore lint/suspicious/noExplicitAny: operators must meet values that their types forbid.
type Any = any;
type Form = (a: Any, b: Any) => unknown;

const same = (value: Any): Any => value;

/** New ones each time, because some cases write. */
function values(): Any[] {
	const [wholeDouble] = Float64Array.of(1);
	const numbers = [0, -0, 1, wholeDouble, -1, 1.5, 2, 0x7fffffff, -0x80000000, 2 ** 32, Number.NaN, Infinity];
	const accessor = Object.defineProperty({}, "field", { get: () => 7, set: () => undefined });
	const objects = [
		{ field: same },
		Object.freeze({ field: 1 }),
		accessor,
		[5, 6],
		Uint8Array.of(5, 6),
		Float64Array.of(0.5),
	];
	return [...numbers, ...objects, undefined, null, true, false, "", "1"];
}

function fieldOfThis(this: Any): unknown {
	const field = this.field;
	return field === this.field ? field : "differs";
}

function assign(a: Any, b: Any): unknown {
	a.field = b;
	return typeof a.field;
}

function assignApart(a: Any, b: Any): unknown {
	a.field = same(b);
	return typeof same(a).field;
}

function cases(): { readonly [name: string]: readonly [Form, Form] } {
	return {
		"a field": [(a) => a.field, (a) => same(a).field],
		"a field of this": [(a) => fieldOfThis.call(a), (a) => same(a).field],
		"a write": [assign, assignApart],
		"a method": [(a) => a.field(3), (a) => same(same(a).field)(3)],
		"an element": [(a, b) => a[b], (a, b) => a[same(b)]],
		"element 1": [(a) => a[1], (a) => a[same(1)]],
		"+ 1": [(a) => a + 1, (a) => a + same(1)],
		"&&": [(a, b) => typeof (a && b), (a, b) => typeof (a ? b : a)],
		"||": [(a, b) => typeof (a || b), (a, b) => typeof (same(a) ? a : b)],
		"<": [(a, b) => (a < b ? 1 : 0), (a, b) => +(a < b)],
		"<=": [(a, b) => (a <= b ? 1 : 0), (a, b) => +(a <= b)],
		">": [(a, b) => (a > b ? 1 : 0), (a, b) => +(a > b)],
		">=": [(a, b) => (a >= b ? 1 : 0), (a, b) => +(a >= b)],
		"===": [(a, b) => (a === b ? 1 : 0), (a, b) => +(a === b)],
		"!==": [(a, b) => (a !== b ? 1 : 0), (a, b) => +(a !== b)],
		"a local and 1": [(a) => (a <= 1 ? 1 : 0) + (a !== 0 ? 2 : 0), (a) => +(a <= 1) + 2 * +(a !== 0)],
		"a result and 1": [(a) => (same(a) > 1 ? 1 : 0) + (same(a) === 0 ? 2 : 0), (a) => +(a > 1) + 2 * +(a === 0)],
		"%": [(a, b) => (a % b) + 0, (a, b) => 0 - (-a % b)],
	};
}

/** Runs a form often enough that the table of found properties has its rows. @returns its result, or its error's name */
function outcome(form: Form, a: Any, b: Any): unknown {
	try {
		for (let times = 0; times < 70; times++) form(a, b);
		return form(a, b);
	} catch (error) {
		return (error as Error).name;
	}
}

function check(actual: unknown, expected: unknown, what: string): void {
	if (!Object.is(actual, expected)) throw new Error(`${what}: ${String(actual)} is not ${String(expected)}`);
}

function readsTooEarly(a: Any): unknown {
	for (let round = 0; round < 2; round++) {
		// @ts-expect-error: this is the mistake that the engine must report.
		// biome-ignore lint/correctness/noInvalidUseBeforeDeclaration: the same.
		const sum = round === a ? a + late : 0;
		const late: number = sum;
	}
	// @ts-expect-error: the same.
	// biome-ignore lint/correctness/noInvalidUseBeforeDeclaration: the same.
	const last: number = last + 1;
	return last;
}

describe("superinstructions", () => {
	for (const [name, [fused, apart]] of Object.entries(cases()))
		it(`give what their instructions give: ${name}`, () => {
			const [ones, others] = [values(), values()];
			const seconds = fused.length === 1 ? 1 : ones.length;
			for (let a = 0; a < ones.length; a++)
				for (let b = 0; b < seconds; b++)
					check(outcome(fused, ones[a], ones[b]), outcome(apart, others[a], others[b]), `values ${a} and ${b}`);
		});

	it("take fewer and more arguments than parameters", () => {
		const three: Any = (a: Any, b: Any, c: Any) => `${a} ${b} ${c}`;
		const defaults: Any = (a: Any, b = a) => `${a} ${b}`;
		check([three(1), three(1, 2, 3, 4), defaults(1)].join(), "1 undefined undefined,1 2 3,1 1", "arguments");
	});

	it("refuse a variable before its declaration, also in a loop's second round", () => {
		for (const round of [0, 1, 2]) check(outcome(readsTooEarly, round, 0), "ReferenceError", `round ${round}`);
	});
});
