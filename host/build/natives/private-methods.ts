/**
 * Finds the private methods and getters that only compact code of their own class calls. TypeScript lets no class override
 * them, so a call goes straight to their code. They then need no native, no property and no name, which would all cost flash.
 *
 * In TypeScript outside the class, the same name means another method. After any other use of it, the method stays.
 */
import type * as t from "@babel/types";
import { isIdentifier, traverseFast } from "@babel/types";
import type { Bundle } from "../toolchain/bundle.ts";
import { propertyOf } from "../toolchain/names.ts";
import { namesInUse, ownKeyOf, privacyIn } from "../toolchain/private.ts";
import { apply, type Edit } from "../toolchain/source.ts";
import { pathOf } from "./classes.ts";
import type { Declaration, Declarations } from "./declarations.ts";

/** The call of a method, or the read of a getter. */
type Use = t.CallExpression | t.MemberExpression;
export type PrivateMethods = ReadonlyMap<Declaration, readonly Use[]>;

const keyOf = ({ node }: Declaration) => (node as t.ClassMethod).key;

/** @returns the names of properties in a class, without the `known` occurrences */
function namesBeside(known: ReadonlySet<t.Node>, owner: t.Class): Set<string> {
	const names = new Set<string>();
	traverseFast(owner, (node) => {
		const key = propertyOf(node);
		if (isIdentifier(key) && !known.has(key)) names.add(key.name);
	});
	return names;
}

/** @returns each use of a member of `this` that only calls or reads it, with the kind of member that it may mean */
function ownUsesIn(root: t.Node): { use: Use; kind: "method" | "get"; key: t.Identifier }[] {
	const uses: ReturnType<typeof ownUsesIn> = [];
	const unread = new Set<t.Node>();
	traverseFast(root, (node) => {
		const key = ownKeyOf(node.type === "CallExpression" ? node.callee : node);
		if (isIdentifier(key) && !unread.has(node))
			uses.push({ use: node as Use, kind: node.type === "CallExpression" ? "method" : "get", key });
		if ("callee" in node) unread.add(node.callee);
		if (node.type === "AssignmentExpression") unread.add(node.left);
		if (node.type === "UpdateExpression") unread.add(node.argument);
	});
	return uses;
}

/** @param foreign the names by which other modules may call or override a method */
export function findPrivateMethods(
	bundle: Bundle,
	{ classes, program }: Declarations,
	translated: readonly Declaration[],
	foreign: Iterable<string>,
): PrivateMethods {
	const isPrivate = privacyIn(bundle);
	const methods = translated.filter(({ node }) => isPrivate(node)).map((each) => [each, [] as Use[]] as const);
	const usesOf = new Map(
		methods.map(([{ name, node, owner }, uses]) => [`${owner} ${(node as t.ClassMethod).kind} ${name}`, uses]),
	);
	const known = new Set<t.Node>(methods.map(([each]) => keyOf(each)));
	for (const { node, owner } of translated)
		for (const { key, kind, use } of ownUsesIn(node))
			if (usesOf.get(`${owner} ${kind} ${key.name}`)?.push(use)) known.add(key);
	const isTyped = ({ loc }: t.Node) => bundle.origin(loc?.start.line ?? 0)?.file.endsWith(".ts") ?? false;
	const used = namesInUse(program, foreign, isTyped);
	const inside = new Map(classes.map(({ name, node }) => [name, namesBeside(known, node)]));
	return new Map(methods.filter(([{ name, owner = "" }]) => !used.has(name) && inside.get(owner)?.has(name) === false));
}

/**
 * Finds the methods that are private to a group of files: nothing else in the program has their name, and only compact code
 * of those files calls them.
 * @param isInner says whether a file is of that group. It must be TypeScript, which proves that an object has the method
 */
export function findInnerMethods(
	{ program }: Declarations,
	translated: readonly Declaration[],
	foreign: Iterable<string>,
	isInner: (file: string) => boolean,
): PrivateMethods {
	const inner = translated.filter(({ title }) => isInner(title.split(" ")[0]));
	const methods = inner.filter(({ node }) => node.type === "ClassMethod" && node.kind === "method");
	// If two methods have the name, the key of the first then counts as another use.
	const byName = new Map(methods.map((each) => [each.name, [each, [] as t.CallExpression[]] as const]));
	const known = new Set<t.Node>(Array.from(byName.values(), ([each]) => keyOf(each)));
	for (const { node } of inner)
		traverseFast(node, (call) => {
			if (call.type !== "CallExpression" || pathOf(call.callee) === undefined) return;
			const key = propertyOf(call.callee);
			if (isIdentifier(key) && byName.get(key.name)?.[1].push(call)) known.add(key);
		});
	const used = namesInUse(program, foreign, (key) => known.has(key));
	return new Map([...byName.values()].filter(([{ name }]) => !used.has(name)));
}

/** @returns the edits that make a use call the function in this row of the list */
function callOf(code: string, use: Use, row: number): Edit[] {
	const { end, start } = (use.type === "CallExpression" ? use.callee : use) as { start: number; end: number };
	const dot = code.lastIndexOf(".", end - 1);
	const [head, tail] =
		use.type === "CallExpression"
			? ["", { start: dot, end: code.indexOf("(", end) + 1, text: ", " }]
			: ["(", { start: dot, end, text: "))" }];
	return [{ start, end: start, text: `${head}$methods[${row}].call(` }, tail];
}

/**
 * Moves the methods from their prototypes into a list. Their JavaScript must still work, because a program's top level may
 * call Balsa in the SDK's linker. Once the natives are installed, nothing refers to the list.
 * @param others more edits of the bundle
 * @returns the bundle with the same lines
 */
export function withoutNames(code: string, methods: PrivateMethods, others: readonly Edit[]): string {
	const moves = [...methods.keys()].flatMap((method, row) => [
		{ start: method.node.start, end: keyOf(method).end, text: `static { $methods[${row}] = function` },
		{ start: (method.node.end as number) - 1, end: method.node.end, text: "}; }" },
	]);
	// In `this.getter.method()`, both uses begin at one place, and the outer one must come first.
	const calls = [...methods.values()]
		.flatMap((uses, row) => uses.map((use) => ({ use, row })))
		.sort((one, other) => (other.use.end as number) - (one.use.end as number))
		.flatMap(({ row, use }) => callOf(code, use, row));
	return `const $methods = []; ${apply(code, [...(moves as Edit[]), ...calls, ...others])}`;
}
