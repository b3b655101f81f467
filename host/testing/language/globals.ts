/**
 * Gives a program the globals of a board, in place of those of Node.js. It still runs in the realm of the test, so that its
 * errors, promises and typed arrays are of the classes that the library and the test know.
 */
import { runInNewContext } from "node:vm";
import type { Random } from "../../../sim/random.ts";

/** V8 has these beyond the globals of ECMAScript that XS has. */
const ONLY_IN_V8 = ["console", "Intl", "WebAssembly"];
const STANDARD = runInNewContext("Object.getOwnPropertyNames(globalThis)").filter(
	(name: string) => !ONLY_IN_V8.includes(name),
) as string[];

/** The bundler appends it to each name that a board lacks, so that `typeof` and a read find no such variable. */
const SUFFIX = "$onBoard";
const REPLACEMENTS: Readonly<Record<string, string>> = Object.freeze({
	console: "trace",
	setTimeout: 'Timer.set of the module "timer"',
	setInterval: 'Timer.repeat of the module "timer"',
	clearTimeout: 'Timer.clear of the module "timer"',
	clearInterval: 'Timer.clear of the module "timer"',
	performance: 'Time.ticks of the module "time"',
	TextEncoder: "ArrayBuffer.fromString",
	TextDecoder: "String.fromArrayBuffer",
	Buffer: "Uint8Array",
	System: 'the module "timer", or device.system.restart',
});

/** @returns the option `define` of esbuild */
export function renamedGlobals(): Record<string, string> {
	const foreign = [...Object.getOwnPropertyNames(globalThis), ...Object.keys(REPLACEMENTS)].filter(
		(name) => /^[a-z]\w*$/i.test(name) && !STANDARD.includes(name) && name !== "trace" && name !== "device",
	);
	return Object.fromEntries(foreign.map((name) => [name, name + SUFFIX]));
}

/** `Math` of XS, with random numbers that the seed repeats. */
function mathOf(source: Random): Math {
	const random = () => source.next() / 2 ** 32;
	const irandom = (...bounds: number[]) => {
		const [least, end] = bounds.length > 1 ? bounds : [0, bounds[0] ?? 2 ** 31 - 1];
		return least + Math.trunc(random() * (end - least));
	};
	const mod = (x: number, y: number) => ((x % y) + y) % y;
	const idiv = (x: number, y: number) => ((x | 0) / (y | 0)) | 0;
	const imod = (x: number, y: number) => mod(x | 0, y | 0);
	return Object.assign(Object.create(Math), { random, irandom, mod, idiv, imod });
}

/**
 * Makes the global scope for one boot.
 * @param own additional globals
 */
export function boardScope(random: Random, own: object): object {
	const globals: Record<string, unknown> = Object.fromEntries(
		STANDARD.map((name) => [name, Reflect.get(globalThis, name)]),
	);
	Object.assign(globals, { globalThis: globals, Math: mathOf(random) }, own);
	// The program may add a global itself, such as its own setTimeout.
	const nameOf = (name: string | symbol) => String(name).replace(SUFFIX, "");
	return new Proxy(globals, {
		has: (_, name) => Object.hasOwn(globals, nameOf(name)),
		get: (_, name) => globals[nameOf(name)],
		set: (_, name, value) => Reflect.set(globals, nameOf(name), value),
	});
}

/** @returns a text in which the error of a missing global says what to use */
export function explainGlobals(text: string): string {
	return text.replace(/(\w+)\$onBoard is not defined/g, (_, name) => {
		const advice = Object.hasOwn(REPLACEMENTS, name) ? `; use ${REPLACEMENTS[name]}` : "";
		return `${name} is not defined: a board does not have this global${advice}`;
	});
}
