/** Reads from a module's syntax which modules it imports, and which functions in C it needs. */
import { posix } from "node:path";
import { parse } from "@babel/parser";
import { isClass, isIdentifier, type Node, traverseFast } from "@babel/types";
import { readModule } from "../../system/text-file.ts";
import { NATIVE, withoutNatives } from "./native-syntax.ts";

interface Import {
	/** Of the imported module. */
	readonly name: string;
	/** The offsets of the specifier in the text, with its quotes. */
	readonly start: number;
	readonly end: number;
	/** The exports that the importer takes; undefined if it may take any. */
	readonly taken: readonly string[] | undefined;
}

export interface Imports {
	readonly certain: readonly Import[];
	/** All other strings of the module. One of them may reach an import whose specifier is computed. */
	readonly possible: readonly Import[];
	readonly hasComputed: boolean;
	/** All its names and strings. */
	readonly words: ReadonlySet<string>;
	/** The names of the methods and accessors of its subclasses. */
	readonly overrides: readonly string[];
}

/** @returns the symbols in C to which a module binds */
export function nativesOf(path: string): string[] {
	return Array.from(readModule(path).matchAll(NATIVE), ([, , symbol]) => symbol);
}

/** @returns the expression that names a module, if the node imports one */
function specifierOf(node: Node): Node | null | undefined {
	return "source" in node ? node.source : undefined;
}

function stringOf(node: Node): string | undefined {
	if (node.type === "TemplateLiteral" && node.expressions.length === 0) return node.quasis[0].value.raw;
	return node.type === "StringLiteral" ? node.value : undefined;
}

/** @param node an import, or an export from another module @returns as `taken` */
function takenBy(node: Node): string[] | undefined {
	if (node.type !== "ImportDeclaration" && node.type !== "ExportNamedDeclaration") return undefined;
	const names = node.specifiers.map((each) => {
		if (each.type === "ImportDefaultSpecifier") return "default";
		const name = each.type === "ImportSpecifier" ? each.imported : each.type === "ExportSpecifier" && each.local;
		return name && (name.type === "Identifier" ? name.name : name.value);
	});
	return names.every((name) => name !== false) ? names : undefined;
}

function overridesOf(node: Node): string[] {
	const members = isClass(node) && node.superClass ? node.body.body : [];
	const keys = members.flatMap((each) => (each.type === "ClassMethod" ? each.key : []));
	return keys.flatMap((key) => (isIdentifier(key) ? key.name : (stringOf(key) ?? [])));
}

/**
 * As `fxFindModule` of the SDK: a relative specifier begins at the importer's name, and not at its file.
 * @param isTyped true if the importer is TypeScript, in which tsc rewrites a relative `.ts` to `.js`
 */
function nameOf(specifier: string, importer: string, isTyped: boolean): string {
	const compiled = isTyped ? specifier.replace(/^(\..*)\.ts$/, "$1.js") : specifier;
	const name = compiled.replace(/^moddable:|\.m?js$/g, "");
	return name.startsWith(".") ? posix.join(importer, "..", name) : name;
}

/** @param importer the module's name @throws SyntaxError */
export function importsOf(importer: string, text: string, isTyped = false): Imports {
	const options = { sourceType: "module", errorRecovery: true } as const;
	const specifiers = new Map<Node, Import["taken"]>();
	const found = { certain: [] as Import[], possible: [] as Import[], hasComputed: false, words: new Set<string>() };
	const overrides: string[] = [];
	traverseFast(parse(withoutNatives(text), { ...options, plugins: isTyped ? ["typescript"] : [] }), (node) => {
		const [specifier, string] = [specifierOf(node), stringOf(node)];
		if (specifier) specifiers.set(specifier, takenBy(node));
		if (specifier && stringOf(specifier) === undefined) found.hasComputed = true;
		// The SDK's `Modules.importNow` and `Worker`, and a `Compartment`, take names of modules.
		if (node.type === "Identifier" && /^(importNow|(Shared)?Worker|Compartment)$/.test(node.name))
			found.hasComputed = true;
		if (node.type === "Identifier") found.words.add(node.name);
		overrides.push(...overridesOf(node));
		if (string === undefined) return;
		found.words.add(string);
		const list = specifiers.has(node) ? found.certain : found.possible;
		list.push({
			name: nameOf(string, importer, isTyped),
			start: node.start ?? 0,
			end: node.end ?? 0,
			taken: specifiers.get(node),
		});
	});
	return { ...found, overrides };
}
