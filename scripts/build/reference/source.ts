/** Reads TypeScript sources: what a module exports, where a name is declared, and the docstring of a declaration. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parse } from "@babel/parser";
import type { Identifier, Node, Statement, StringLiteral } from "@babel/types";
import { ROOT } from "../../../host/paths.ts";

export interface Source {
	/** From the root of the repository. */
	readonly path: string;
	readonly text: string;
	readonly statements: readonly Statement[];
}

/** One name at the top level of a source. */
export interface Declaration {
	readonly name: string;
	readonly source: Source;
	/** A function has one node for each overload. */
	readonly nodes: readonly Node[];
	readonly docstring: string;
}

const sources = new Map<string, Source>();
const declarations = new Map<Source, Map<string, Declaration>>();

export function sourceOf(path: string): Source {
	const known = sources.get(path);
	if (known !== undefined) return known;
	const text = readFileSync(join(ROOT, path), "utf8");
	const { program } = parse(text, { sourceType: "module", plugins: [["typescript", { dts: path.endsWith(".d.ts") }]] });
	const source = { path, text, statements: program.body };
	sources.set(path, source);
	return source;
}

export function textOf({ text }: Source, node: Node): string {
	return text.slice(node.start!, node.end!);
}

/** @returns the docstring that stands directly above a node, without its stars; "" if there is none */
export function docstringOf(node: Node): string {
	const comment = node.leadingComments?.filter(({ type }) => type === "CommentBlock").at(-1);
	if (!comment?.value.startsWith("*") || comment.start === 0) return "";
	return comment.value.replace(/^[ \t]*\* ?/gm, "").trim();
}

/** @returns the comment at the top of a source, without its stars */
export function summaryOf({ text }: Source): string {
	return /^\/\*(\*.*?)\*\//s.exec(text)?.[1].replace(/^[ \t]*\* ?/gm, "") ?? "";
}

/** @returns the source that a relative import names; undefined for a library */
function imported({ path }: Source, specifier: string): Source | undefined {
	return specifier.startsWith(".") ? moduleAt(join(dirname(path), specifier.replace(/\.ts$/, ""))) : undefined;
}

/** @param stem the path of a module without its suffix */
export function moduleAt(stem: string): Source | undefined {
	const found = [`${stem}.ts`, `${stem}.d.ts`].find((name) => existsSync(join(ROOT, name)));
	return found === undefined ? undefined : sourceOf(found);
}

function nameOf(node: Identifier | StringLiteral): string {
	return node.type === "Identifier" ? node.name : node.value;
}

/** @returns each name that a statement declares, with its node */
function declaredBy(statement: Statement): [string, Node][] {
	const isExport = statement.type === "ExportNamedDeclaration" || statement.type === "ExportDefaultDeclaration";
	const inner = isExport ? statement.declaration : statement;
	const nodes = inner?.type === "VariableDeclaration" ? inner.declarations : [inner];
	return nodes.flatMap((node) =>
		node && "id" in node && node.id?.type === "Identifier" ? [[node.id.name, node]] : [],
	);
}

function declarationsOf(source: Source): Map<string, Declaration> {
	const known = declarations.get(source);
	if (known !== undefined) return known;
	const found = new Map<string, Declaration>();
	for (const statement of source.statements)
		for (const [name, node] of declaredBy(statement)) {
			const { docstring = "", nodes = [] } = found.get(name) ?? {};
			found.set(name, { name, source, nodes: [...nodes, node], docstring: docstring || docstringOf(statement) });
		}
	declarations.set(source, found);
	return found;
}

/** Finds what a name means in a source, following imports. Globals and names from libraries give undefined. */
export function lookUp(source: Source, name: string): Declaration | undefined {
	for (const statement of source.statements) {
		if (statement.type !== "ImportDeclaration") continue;
		const specifier = statement.specifiers.find(({ local }) => local.name === name);
		const from = specifier && imported(source, statement.source.value);
		if (from) return exportsOf(from).get(specifier.type === "ImportSpecifier" ? nameOf(specifier.imported) : "default");
	}
	return declarationsOf(source).get(name);
}

function exportedBy(source: Source, statement: Statement): [string, Declaration | undefined][] {
	if (statement.type === "ExportDefaultDeclaration")
		return declaredBy(statement).map(([name]) => ["default", lookUp(source, name)]);
	if (statement.type !== "ExportAllDeclaration" && statement.type !== "ExportNamedDeclaration") return [];
	const from = statement.source ? imported(source, statement.source.value) : undefined;
	const theirs = from && exportsOf(from);
	if (statement.type === "ExportAllDeclaration") return [...(theirs ?? [])].filter(([name]) => name !== "default");
	if (statement.declaration) return declaredBy(statement).map(([name]) => [name, lookUp(source, name)]);
	return statement.specifiers.map((specifier) => {
		const local = specifier.type === "ExportSpecifier" ? nameOf(specifier.local) : "";
		return [nameOf(specifier.exported), theirs ? theirs.get(local) : lookUp(source, local)];
	});
}

/** @returns the declaration of each export, by its exported name */
export function exportsOf(source: Source): Map<string, Declaration> {
	const all = source.statements.flatMap((statement) => exportedBy(source, statement));
	return new Map(all.filter((each): each is [string, Declaration] => each[1] !== undefined));
}
