/** The signatures of declarations as their sources spell them, and the public members of classes and interfaces. */
import type { Node } from "@babel/types";
import { type Declaration, docstringOf, lookUp, type Source, textOf } from "./source.ts";

export interface Member {
	readonly name: string;
	readonly source: Source;
	readonly node: Node;
	/** One for each overload. */
	readonly signatures: readonly string[];
	readonly docstring: string;
	readonly isMethod: boolean;
}

/** A longer initial value is left out of a signature. */
const VALUE_LENGTH_MAX = 60;

export function isInternal({ docstring }: { readonly docstring: string }): boolean {
	return docstring.includes("@internal");
}

/** @returns a declaration without its body. A variable keeps a short initial value, unless it has a type */
export function signatureOf(source: Source, node: Node): string {
	const body = "body" in node ? (node.body as Node) : undefined;
	const value = node.type === "VariableDeclarator" ? node.init : node.type === "ClassProperty" ? node.value : undefined;
	const isTyped = "typeAnnotation" in node || (node.type === "VariableDeclarator" && "typeAnnotation" in node.id);
	const omitted = body ?? (value && (isTyped || textOf(source, value).length > VALUE_LENGTH_MAX) ? value : undefined);
	const indentation = /^\t*/.exec(source.text.slice(source.text.lastIndexOf("\n", node.start!) + 1))![0];
	return source.text
		.slice(node.start!, omitted?.start ?? node.end!)
		.replaceAll(`\n${indentation}`, "\n")
		.replace(/^(override|declare) |[\s=;,]+$/g, "");
}

/** @returns the signatures of a function or method. If it has overloads, its implementation is not public */
export function signaturesOf(source: Source, nodes: readonly Node[]): string[] {
	const overloads = nodes.filter(({ type }) => type === "TSDeclareFunction" || type === "TSDeclareMethod");
	return (overloads.length > 0 ? overloads : nodes).map((node) => signatureOf(source, node));
}

function ownMembers({ nodes: [node], source }: Declaration): Member[] {
	if (node.type !== "ClassDeclaration" && node.type !== "TSInterfaceDeclaration") return [];
	const byName = new Map<string, Node[]>();
	for (const member of node.body.body) {
		if (!("key" in member) || member.key.type === "PrivateName") continue;
		if ("accessibility" in member && member.accessibility && member.accessibility !== "public") continue;
		const name = textOf(source, member.key);
		byName.set(name, [...(byName.get(name) ?? []), member]);
	}
	return Array.from(byName, ([name, nodes]) => ({
		name,
		source,
		node: nodes[0],
		signatures: signaturesOf(source, nodes),
		docstring: nodes.map(docstringOf).find(Boolean) ?? "",
		isMethod: "kind" in nodes[0] && (nodes[0].kind === "method" || nodes[0].kind === "constructor"),
	}));
}

/** @returns the classes or interfaces that a declaration extends, each with the members that `Omit` takes away */
export function basesOf({ nodes: [node], source }: Declaration): { base: Declaration; omitted: string[] }[] {
	const clauses =
		node.type === "ClassDeclaration" ? [node.superClass] : node.type === "TSInterfaceDeclaration" ? node.extends : [];
	return (clauses ?? []).flatMap((clause) => {
		const [name, ...words] = (clause ? textOf(source, clause) : "").replace(/^Omit</, "").split(/\W+/);
		const base = lookUp(source, name);
		return base === undefined ? [] : [{ base, omitted: words }];
	});
}

/** @returns the members of the interfaces that a class implements, whose docstrings also hold for the class */
function implementedMembers({ nodes: [node], source }: Declaration): Member[] {
	const clauses = node.type === "ClassDeclaration" ? (node.implements ?? []) : [];
	return clauses.flatMap((clause) => lookUp(source, textOf(source, clause)) ?? []).flatMap(membersOf);
}

/** @returns the public members, including inherited ones. The constructor comes first */
export function membersOf(declaration: Declaration): Member[] {
	const promised = implementedMembers(declaration);
	const own = ownMembers(declaration).map((member) => ({
		...member,
		docstring: member.docstring || (promised.find(({ name }) => name === member.name)?.docstring ?? ""),
	}));
	const inherited = basesOf(declaration).flatMap(({ base, omitted }) =>
		membersOf(base).filter(({ name }) => !omitted.includes(name) && !own.some((member) => member.name === name)),
	);
	const all = [...inherited, ...own].filter((member) => !isInternal(member));
	return all.sort((one, other) => Number(other.name === "constructor") - Number(one.name === "constructor"));
}
