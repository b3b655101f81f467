/** Tells which members of a bundle's classes are private. The bundler drops the modifier, so only the source has it. */
import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { type Identifier, isIdentifier, type Node, type Program, traverseFast } from "@babel/types";
import { ROOT } from "../../paths.ts";
import type { Bundle } from "./bundle.ts";
import { propertyOf } from "./names.ts";

/** @returns a function that says whether a member is declared with one of these modifiers */
export function privacyIn({ origin }: Bundle, modifiers = "private"): (member: Node) => boolean {
	const declaration = new RegExp(`^\\s*(?:${modifiers}) (?:readonly |get )?(\\w+)`);
	const sources = new Map<string, string[]>();
	return (member) => {
		const { file = "", line = 0 } = origin(member.loc?.start.line ?? 0) ?? {};
		const path = resolve(ROOT, file);
		if (!sources.has(file) && file.endsWith(".ts") && existsSync(path))
			sources.set(file, readFileSync(path, "utf8").split("\n"));
		const name = sources.get(file)?.[line - 1]?.match(declaration)?.[1];
		return name !== undefined && isIdentifier(propertyOf(member), { name });
	};
}

/** @returns the name behind `this.` */
export function ownKeyOf(node: Node): Node | undefined {
	return node.type === "MemberExpression" && node.object.type === "ThisExpression" ? propertyOf(node) : undefined;
}

/** The engine calls these methods by itself. */
export const OF_ENGINE = ["next", "return", "then", "throw", "toJSON", "toString", "valueOf"];

/** The SDK's linker strips a built-in that no module names, and a program may call one by a computed name. */
const BUILT_IN = [
	Array,
	ArrayBuffer,
	DataView,
	Date,
	Function,
	JSON,
	Map,
	Math,
	Number,
	Object,
	Promise,
	Reflect,
	RegExp,
	Set,
	String,
	Object.getPrototypeOf(Uint8Array),
]
	.flatMap((each) => ("prototype" in each ? [each, each.prototype] : [each]))
	.flatMap(Object.getOwnPropertyNames);

/** @returns the names that must stay: the foreign ones, strings, and those of properties unless they are `isHarmless` */
export function namesInUse(program: Program, foreign: Iterable<string>, isHarmless: (key: Identifier) => boolean) {
	const names = new Set([...BUILT_IN, ...OF_ENGINE, ...foreign]);
	traverseFast(program, (node) => {
		const key = propertyOf(node);
		if (isIdentifier(key) && !isHarmless(key)) names.add(key.name);
		if (node.type === "StringLiteral") names.add(node.value);
	});
	return names;
}
