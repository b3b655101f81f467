/** XS keeps each distinct name of a module in flash, at about 35 bytes, even that of a local variable. */
import { getBindingIdentifiers, isClass, isFunction, isIdentifier, type Node, traverseFast } from "@babel/types";
import { apply, type Edit, programOf } from "./source";

/** @returns the names that the image needs anyway: those of the top level, of properties, and those in stack traces */
function keptNames(statements: readonly Node[]): Set<string> {
	const names = new Set(statements.flatMap((node) => Object.keys(getBindingIdentifiers(node, false, true))));
	const keep = (node: unknown) => isIdentifier(node as Node) && names.add((node as { name: string }).name);
	const takesName = (node: Node | null | undefined) => isFunction(node) || isClass(node);
	for (const statement of statements)
		traverseFast(statement, (node) => {
			if ("property" in node && !("computed" in node && node.computed)) keep(node.property);
			if ("key" in node && !("computed" in node && node.computed)) keep(node.key);
			if ("id" in node && (node.type !== "VariableDeclarator" || takesName(node.init))) keep(node.id);
			if ("left" in node && takesName(node.right)) keep(node.left);
		});
	return names;
}

/** @returns the parameters and variables that a statement declares at any depth */
function declaredIn(statement: Node): Set<string> {
	const names = new Set<string>();
	traverseFast(statement, (node) => {
		if (isFunction(node) || node.type === "VariableDeclarator" || node.type === "CatchClause")
			for (const name of Object.keys(getBindingIdentifiers(node))) names.add(name);
	});
	return names;
}

/**
 * Lets all statements of the top level use the same few names for their local variables. It ignores scopes, because the
 * bundler has renamed each inner variable that had the name of a global one.
 * @param code a bundle @returns the bundle with the same lines
 */
export function shareLocalNames(code: string): string {
	const { body } = programOf(code);
	const kept = keptNames(body);
	const edits: Edit[] = [];
	for (const statement of body) {
		const locals = [...declaredIn(statement)].filter((name) => !kept.has(name));
		traverseFast(statement, (node) => {
			const number = isIdentifier(node) ? locals.indexOf(node.name) : -1;
			if (number >= 0) edits.push({ start: node.start as number, end: node.end as number, text: `$${number}` });
		});
	}
	return apply(code, edits);
}
