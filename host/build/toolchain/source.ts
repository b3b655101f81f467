/** Reads and edits the JavaScript of a bundle. */
import { parse } from "@babel/parser";
import {
	type Class,
	getAssignmentIdentifiers,
	isClassExpression,
	isIdentifier,
	type Node,
	type Program,
	traverseFast,
} from "@babel/types";

/** Text that replaces the source from `start` to `end`. */
export interface Edit {
	readonly start: number;
	readonly end: number;
	readonly text: string;
}

export function programOf(code: string): Program {
	return parse(code, { sourceType: "module", allowReturnOutsideFunction: true, attachComment: false }).program;
}

/** @param edits must not overlap */
export function apply(code: string, edits: readonly Edit[]): string {
	let result = "";
	let at = 0;
	for (const { end, start, text } of [...edits].sort((one, other) => one.start - other.start)) {
		// Code after a replacement stays on its line, because the source map belongs to the old text.
		const lineEnds = code.slice(start, end).replace(/[^\n]/g, "");
		result += code.slice(at, start) + text + lineEnds;
		at = end;
	}
	return result + code.slice(at);
}

/** @returns names that are exported or assigned to anywhere; no other name changes its value */
export function assignedNames(root: Node): Set<string> {
	const names = new Set<string>();
	traverseFast(root, (node) => {
		if (/^(AssignmentExpression|UpdateExpression|For(In|Of)Statement)$/.test(node.type))
			for (const name of Object.keys(getAssignmentIdentifiers(node))) names.add(name);
		if (node.type === "ExportSpecifier" && isIdentifier(node.local)) names.add(node.local.name);
	});
	return names;
}

/** @returns the classes that a statement declares */
export function classesOf(statement: Node): [name: string, node: Class][] {
	if (statement.type === "ClassDeclaration") return [[statement.id?.name ?? "", statement]];
	if (statement.type !== "VariableDeclaration") return [];
	return statement.declarations.flatMap(({ id, init }) =>
		isIdentifier(id) && isClassExpression(init) ? [[id.name, init] as [string, Class]] : [],
	);
}
