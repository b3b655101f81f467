/** Finds the named errors in the sources, each with the text of its message. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { type Node, traverseFast } from "@babel/types";
import { ROOT } from "../../../host/paths.ts";
import { lookUp, type Source, sourceOf, textOf } from "./source.ts";

export interface Message {
	/** The error's name, for example NO_CLUSTER. */
	readonly name: string;
	/** The message, with a placeholder in braces for each part that varies. */
	readonly text: string;
	readonly path: string;
}

const NAME = /^(?!BALSA_|XDG_|SIG[A-Z]+$)[A-Z][A-Z_]{4,}$/;
/** Names of variables that would mean nothing to a reader, each with a better word. */
const PLACEHOLDERS = new Map([
	["given", "path"],
	["length", "number"],
	["message", "cause"],
	["place", "member"],
	["shown", "folder"],
	["superblock", "id"],
	["told", "cause"],
	["words", "cause"],
]);

function nodesOf({ statements }: Source): Node[] {
	const nodes: Node[] = [];
	for (const statement of statements) traverseFast(statement, (node) => void nodes.push(node));
	return nodes;
}

/** @returns the initial value of the variable that an identifier names, and the source in which that value stands */
function initializerOf(source: Source, name: string, position: number): [Source, Node] | undefined {
	const top = lookUp(source, name);
	const statement = source.statements.find(({ end }) => end! > position)!;
	const locals = nodesOf({ ...source, statements: [statement] }).filter(
		(node) => node.type === "VariableDeclarator" && node.end! < position && textOf(source, node.id) === name,
	);
	const [home, node] = locals.length > 0 ? [source, locals.at(-1)] : [top?.source, top?.nodes[0]];
	return home && node?.type === "VariableDeclarator" && node.init ? [home, node.init] : undefined;
}

/** @returns the placeholder for an expression: the last name in its first argument, or in itself */
function placeholderOf(source: Source, node: Node): string {
	if (node.type === "BinaryExpression" && node.operator === "+" && node.left.type === "Identifier")
		return `{${textOf(source, node)}}`;
	if (/\b(error|failure)\b/.test(textOf(source, node))) return "{cause}";
	const inner =
		node.type === "CallExpression" && node.callee.type === "Identifier" ? (node.arguments[0] ?? node) : node;
	const names = textOf(source, inner)
		.split(/[(?]/)[0]
		.replace(/\.(join|map|toString|slice|split|trim)$/, "")
		.match(/[a-z]\w*/gi);
	const name = names?.at(-1) ?? "value";
	return `{${PLACEHOLDERS.get(name) ?? name}}`;
}

/** @returns each text that an expression can give; none if it is not made of string literals */
function textsOf(source: Source, node: Node): string[] {
	if (node.type === "StringLiteral" || node.type === "NumericLiteral") return [String(node.value)];
	if (node.type === "ConditionalExpression")
		return [node.consequent, node.alternate].flatMap((one) => textsOf(source, one));
	if (node.type === "Identifier") {
		const value = initializerOf(source, node.name, node.start!);
		return value === undefined ? [] : textsOf(...value);
	}
	if (node.type !== "TemplateLiteral") return [];
	const parts = node.expressions.map((part) => {
		const texts = textsOf(source, part);
		// An optional part is left out, unless it is all that the message says.
		if (texts.includes("")) return node.expressions.length > 2 ? "" : placeholderOf(source, part);
		return texts.length === 0 ? placeholderOf(source, part) : texts.length === 1 ? texts[0] : `{${texts.join(" / ")}}`;
	});
	return [node.quasis.map(({ value }, at) => value.cooked + (parts[at] ?? "")).join("")];
}

/**
 * Recognizes the three ways in which the sources name an error: the string "NAME: text", a call such as
 * `new Refusal("NAME", text)`, and an object `{ name: "NAME", text }`.
 * @returns pairs of a name and a text
 */
function namedBy(source: Source, node: Node): string[][] {
	if (node.type === "StringLiteral" || node.type === "TemplateLiteral") {
		const named = /^.[A-Z_]+: /.test(textOf(source, node)) ? textsOf(source, node) : [];
		return named.map((text) => text.split(/: (.*)/s));
	}
	const field = (key: string) =>
		node.type === "ObjectExpression"
			? node.properties.flatMap((one) =>
					one.type === "ObjectProperty" && textOf(source, one.key) === key ? one.value : [],
				)
			: [];
	const isCall = node.type === "CallExpression" || node.type === "NewExpression";
	const [name, ...rest] = isCall ? node.arguments : [...field("name"), ...field("text")];
	if (name === undefined || rest.length === 0) return [];
	const reason = /^reasonName\(([A-Z_]+)\)$/.exec(textOf(source, name))?.[1];
	const names = reason !== undefined && !isCall ? [reason] : name.type === "Identifier" ? [] : textsOf(source, name);
	const texts = textsOf(source, rest.at(-1)!).filter((text) => text.includes(" "));
	return names.flatMap((each, at) => (names.length > 1 ? texts.slice(at, at + 1) : texts).map((text) => [each, text]));
}

/** @param folders from the root of the repository */
export function messagesIn(folders: readonly string[]): Message[] {
	const paths = folders.flatMap((folder) =>
		readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" })
			.filter((name) => name.endsWith(".ts"))
			.map((name) => join(folder, name)),
	);
	return paths.sort().flatMap((path) => {
		const source = sourceOf(path);
		return nodesOf(source)
			.flatMap((node) => namedBy(source, node))
			.filter(([name]) => NAME.test(name))
			.map(([name, text]) => ({ name, text, path }));
	});
}
