/**
 * Adds calls of `$probe` to a bundled program, for what a test cannot see from outside: the program's variables, its
 * buffers, and the rounds of its loops. No line moves, so the source map stays right.
 */
import { parse } from "@babel/parser";
import type { Node } from "@babel/types";
import { differenceAt, differenceOfText, noteAt, propertyOf } from "./differences.ts";

export interface Probe {
	variable(name: string, read: () => unknown): void;
	class(made: { prototype: unknown }): void;
	/** @returns the buffer */
	buffer(where: string, made: unknown): unknown;
	/** A loop begins another round, in a thorough test. */
	round(where: string): void;
	/** A method is called by a computed key. @returns the key */
	key(where: string, key: unknown): unknown;
	/** A property that may be inherited is about to be assigned. */
	assign(where: string, target: unknown, name: string): void;
}

export interface Probed {
	readonly code: string;
	/** The lines of the bundle that are the user's. */
	readonly ownCode: string;
	/** The literal texts in them. */
	readonly texts: ReadonlySet<string>;
	/** The identifiers in them. */
	readonly names?: ReadonlySet<string>;
	/** What a chip would do differently. */
	readonly notes?: readonly string[];
	/** Only in a thorough test: the lines that look like a write. */
	readonly writes?: ReadonlySet<string>;
}

type Insertion = readonly [offset: number | null | undefined, text: string];

const BUFFER = /^(ArrayBuffer|(Big)?(Int|Uint|Float)\d+(Clamped)?Array)$/;
const WRITE = /^(put|transaction|propose|submit)$/;
/** The assignments that are likely to hide a property of a prototype. Probing all would slow a test down. */
const HIDING = /^[\w$]+\.((name|message|constructor|toString|valueOf) = |[\w$]+ = .*(\.bind\(|=>|function))/;

/** @returns each node below one, with its parent */
function* below(parent: Node): Generator<[Node, Node]> {
	for (const child of Object.values(parent).flat() as Node[]) {
		if (typeof child?.type !== "string") continue;
		yield [child, parent];
		yield* below(child);
	}
}

function roundsOf(node: Node, where: string): Insertion[] {
	if (node.type !== "ForStatement" && node.type !== "WhileStatement" && node.type !== "DoWhileStatement") return [];
	// The bundle has white space before each body, where no other insertion begins.
	return [
		[Number(node.body.start) - 1, `{ $probe.round(${JSON.stringify(where)});`],
		[node.body.end, "}"],
	];
}

function languageProbesOf(node: Node, where: string, sourceOf: (node: Node) => string): Insertion[] {
	const quoted = JSON.stringify(where);
	if (node.type === "AssignmentExpression" && node.left.type === "MemberExpression" && HIDING.test(sourceOf(node)))
		return [
			[
				Number(node.left.end) + " =".length,
				`($probe.assign(${quoted}, ${sourceOf(node.left.object)}, "${propertyOf(node.left)}"),`,
			],
			[node.end, ")"],
		];
	if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression" || !node.callee.computed) return [];
	const { property } = node.callee;
	// The probe of a buffer would begin at the same offset.
	if (sourceOf(property).startsWith("new ")) return [];
	return [
		[property.start, `$probe.key(${quoted}, (`],
		[property.end, "))"],
	];
}

function insertionsFor(node: Node, parent: Node, where: string, code: string): Insertion[] {
	const quoted = JSON.stringify(where);
	const variable = (name: string) => `$probe.variable(${JSON.stringify(`${name} at ${where}`)}, () => ${name});`;
	if (node.type === "VariableDeclaration" && parent.type === "BlockStatement")
		return node.declarations.map(({ id }) => [node.end, id.type === "Identifier" ? variable(id.name) : ""]);
	if (node.type === "ExpressionStatement" && parent.type === "BlockStatement") {
		const [global] = /^globalThis\.[\w$]+(?= = )/.exec(code.slice(Number(node.start), Number(node.end))) ?? [];
		return global ? [[node.end, variable(global)]] : [];
	}
	if (node.type === "ClassPrivateProperty" && !node.static)
		return [[node.end, `#$${node.start} = ${variable(`this.#${node.key.id.name}`)}`]];
	if (node.type === "ClassBody") return [[Number(node.start) + 1, "static { $probe.class(this); }"]];
	if (node.type === "NewExpression" && node.callee.type === "Identifier" && BUFFER.test(node.callee.name))
		return [
			[node.start, `$probe.buffer(${quoted}, `],
			[node.end, ")"],
		];
	return [];
}

/** @param whereOf returns the user's file and line for a position in the bundle, or "" if the code is not the user's */
export function probed(code: string, whereOf: (line: number, column: number) => string, isThorough = false): Probed {
	const insertions: Insertion[] = [];
	/** Each with its place. */
	const texts = new Map<string, string>();
	const names = new Set<string>();
	const notes: string[] = [];
	const note = (where: string, difference?: string) => difference && notes.push(noteAt(where, difference));
	const sourceOf = ({ end, start }: Node) => code.slice(Number(start), Number(end));
	const writes = new Set<string>();
	const ownLines = new Set<number>();
	for (const [node, parent] of below(parse(code, { allowReturnOutsideFunction: true, attachComment: false }).program)) {
		const { column = 0, line = 0 } = node.loc?.start ?? {};
		const where = whereOf(line, column);
		if (where === "") continue;
		ownLines.add(line);
		if (node.type === "StringLiteral") texts.set(node.value, where);
		if (node.type === "TemplateElement") texts.set(node.value.cooked ?? "", where);
		if (node.type === "Identifier") names.add(node.name);
		note(where, differenceAt(node, sourceOf));
		if (
			node.type === "Identifier" &&
			WRITE.test(node.name) &&
			code[Number(node.end)] === "(" &&
			parent.type === "MemberExpression"
		)
			writes.add(where);
		if (isThorough) insertions.push(...roundsOf(node, where));
		insertions.push(...insertionsFor(node, parent, where, code), ...languageProbesOf(node, where, sourceOf));
	}
	for (const [text, where] of texts) note(where, differenceOfText(text, names));
	// From the end, so that the offsets stay valid. At the same offset, the text of an inner node lands first.
	insertions.sort(([one], [other]) => Number(other) - Number(one));
	return {
		code: insertions.reduce((all, [at, text]) => all.slice(0, Number(at)) + text + all.slice(Number(at)), code),
		ownCode: code
			.split("\n")
			.filter((_, at) => ownLines.has(at + 1))
			.join("\n"),
		texts: new Set(texts.keys()),
		names,
		notes,
		...(isThorough && { writes }),
	};
}
