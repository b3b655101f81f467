/** Odd arguments, and the places in a good call at which they can stand. */
import type { Random } from "../../../sim/random.ts";

/** None of them is a port or a host name, so no call with them reaches anybody else. */
export const ODD: readonly unknown[] = [
	...[-1, -(2 ** 40), 0.5, 1.5, 2 ** 16, 2 ** 32, 2 ** 48 - 1, 2 ** 48, 2 ** 53, 1e300],
	...[Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, 1n],
	...[undefined, null, true, Symbol("odd"), () => 1, {}, Object.create(null), { length: 2 }, [], [-1], [[]]],
	...["", "a b", "-1", "\ud800", "x".repeat(70_000), new Uint8Array(70_000), new Float64Array(2), new ArrayBuffer(2)],
];

/** The arguments of a good call, by name and in their order. */
export type Sample = Readonly<Record<string, unknown>>;
export type Path = readonly string[];

function isPlain(value: unknown): value is Sample {
	return Array.isArray(value) || (value as object | undefined)?.constructor === Object;
}

/** @returns the path of each argument, and of each field and item in it */
export function pathsOf(sample: Sample): Path[] {
	return Object.entries(sample).flatMap(([name, value]) => [
		[name],
		...(isPlain(value) ? pathsOf(value).map((path) => [name, ...path]) : []),
	]);
}

/** @returns a copy with another value at a path, if the path is still there */
export function replaced(sample: Sample, [name, ...rest]: Path, value: unknown): Sample {
	const inner = sample[name];
	if (rest.length > 0 && !isPlain(inner)) return sample;
	const copy = Array.isArray(sample) ? [...sample] : { ...sample };
	return Object.assign(copy, { [name]: rest.length === 0 ? value : replaced(inner as Sample, rest, value) }) as Sample;
}

/** @returns the arguments of a call with one or two odd values */
export function oddArguments(sample: Sample, random: Random): unknown[] {
	const paths = pathsOf(sample);
	const odd = () => ODD[random.below(ODD.length)];
	if (paths.length === 0) return [odd()];
	let changed = sample;
	for (let left = random.chance(250) ? 2 : 1; left > 0; left--)
		changed = replaced(changed, paths[random.below(paths.length)], odd());
	return Object.values(changed);
}

/** @returns the names of the methods of a class, in their order */
export function methodsOf({ prototype }: { prototype: object }): string[] {
	const isMethod = (name: string) => typeof Object.getOwnPropertyDescriptor(prototype, name)?.value === "function";
	return Object.getOwnPropertyNames(prototype)
		.filter((name) => name !== "constructor" && isMethod(name))
		.sort();
}

/** Calls a method with any arguments. */
export function invoke(target: object, name: string, values: readonly unknown[]): unknown {
	return Reflect.apply(Reflect.get(target, name), target, values);
}
