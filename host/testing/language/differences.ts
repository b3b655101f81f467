/** Notes for JavaScript that gives another result on a chip (docs/debugging.md). test/boards/language compares the engines. */
import type { Node } from "@babel/types";

export const AMBIGUOUS_DATE = "a chip misreads a date that begins with its day or month. Write it as 2026-03-01";
const LOCALE = "a chip has no locales, so it compares texts by their code points, and does not group digits";
const BY_METHOD: ReadonlyMap<string, string> = new Map([
	["localeCompare", LOCALE],
	["toLocaleString", LOCALE],
	["normalize", "a chip cannot normalize a text, and throws a RangeError"],
]);
const COUNTING = /^(length|slice|substring|at|charAt|charCodeAt|padStart|padEnd)$/;
const METHODS: ReadonlySet<unknown> = new Set(
	[Math, ...[Array, DataView, Date, Map, Number, Set, String].map(({ prototype }) => prototype)].flatMap(
		Object.getOwnPropertyNames,
	),
);

export const noteAt = (where: string, difference: string): string => `${where}: ${difference} (docs/debugging.md)`;

/** @returns "b" for `a.b`, and otherwise "" */
export function propertyOf(node: Node): string {
	return "property" in node && "computed" in node && !node.computed && node.property.type === "Identifier"
		? node.property.name
		: "";
}

function isBuiltIn(name: string): boolean {
	return /^[A-Z]/.test(name) && Object.hasOwn(globalThis, name);
}

function isBuiltInMethod(source: string): boolean {
	return isBuiltIn(/^\w+(?=\.[a-z]\w*$)/.exec(source)?.[0] ?? "");
}

/** @param sourceOf gives the code of a node @returns what a chip does differently there, if its source shows that */
export function differenceAt(node: Node, sourceOf: (node: Node) => string): string | undefined {
	if ((node.type === "RegExpLiteral" || node.type === "StringLiteral") && /\\p\{\w/i.test(sourceOf(node)))
		return "the regular expressions of a chip have no \\p{…}. List the characters instead";
	if (node.type === "AssignmentExpression" && isBuiltIn(/^\w+(?=\.prototype\.)/.exec(sourceOf(node.left))?.[0] ?? ""))
		return "built-in classes are frozen once a chip runs, so only the top level of a preloaded module can change one";
	if (node.type !== "CallExpression" && node.type !== "OptionalCallExpression") return undefined;
	const [method, [first]] = [propertyOf(node.callee), node.arguments];
	const result = first?.type === "ArrowFunctionExpression" ? first.body : undefined;
	if (/^(sort|toSorted)$/.test(method) && result?.type === "BinaryExpression" && /^[<>]=?$/.test(result.operator))
		return "a comparison that returns true or false sorts differently on a chip. Return a number, such as a - b";
	const builtIn = /^(then|catch|finally)$/.test(method) && node.arguments.map(sourceOf).find(isBuiltInMethod);
	if (builtIn)
		return `on a chip, ${method} does not take ${builtIn} for a function. Write (value) => ${builtIn}(value)`;
	return BY_METHOD.get(method);
}

/** @param names all identifiers of the program */
export function differenceOfText(text: string, names: ReadonlySet<string>): string | undefined {
	if (!/[\u{10000}-\u{10ffff}]/u.test(text) || ![...names].some((name) => COUNTING.test(name))) return undefined;
	return "an emoji has the length 1 on a chip, and 2 in a test. To count or cut such a text, use [...text]";
}

/** @param key of a call such as `view[key]()` */
export function differenceOfCall(key: unknown, names: ReadonlySet<string>): string | undefined {
	if (!METHODS.has(key) || names.has(key as string)) return undefined;
	return `a build leaves out each built-in function that no module names, so this call may restart a chip with "dead strip". Write .${key} somewhere in the program`;
}

/** JavaScript refuses to assign a property that an object inherits from a frozen prototype. */
export function differenceOfAssignment(
	target: unknown,
	name: string,
	isPreloaded: (value: unknown) => boolean,
): string | undefined {
	let owner = Object(target);
	while (owner !== null && !Object.hasOwn(owner, name)) owner = Object.getPrototypeOf(owner);
	if (owner === null || owner === target || owner.constructor?.prototype !== owner) return undefined;
	const isFrozen = isPreloaded(owner) || Reflect.get(globalThis, owner.constructor.name) === owner.constructor;
	if (!isFrozen || !Object.getOwnPropertyDescriptor(owner, name)?.writable) return undefined;
	return `${owner.constructor.name}.prototype is frozen on a chip, so assigning ${name} throws a TypeError there. Declare ${name} as a field of your class, or use Object.defineProperty`;
}
