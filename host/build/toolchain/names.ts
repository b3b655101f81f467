/**
 * XS keeps each distinct name of a module in flash, at about 35 bytes, even that of a local variable. So variables get
 * names that the image has anyway. The bundler has renamed each inner variable that had the name of an outer one of the
 * top level, or of a global one, so scopes do not matter here.
 */
import type * as t from "@babel/types";
import {
	getBindingIdentifiers,
	isClass,
	isFunction,
	isIdentifier,
	isValidIdentifier,
	traverseFast,
} from "@babel/types";
import { apply, type Edit, programOf } from "./source";

interface Names {
	/** Of properties, imports and exports. */
	readonly properties: Set<string>;
	/** Of functions and classes, which a stack trace may show. */
	readonly shown: Set<string>;
	/** Of variables of any kind. */
	readonly variables: Set<string>;
}

/** @returns the part of a node that names something other than a variable */
export function propertyOf(node: t.Node): t.Node | undefined {
	if ("computed" in node && node.computed) return undefined;
	if (node.type === "ImportSpecifier") return node.imported;
	if (node.type === "ExportSpecifier") return node.exported;
	if (node.type === "PrivateName") return node.id;
	return "property" in node ? node.property : "key" in node ? node.key : undefined;
}

/** @returns the part of a node that gives a function or a class its name */
function titleOf(node: t.Node): t.Node | null | undefined {
	const takesName = (value: t.Node | null | undefined) => isFunction(value) || isClass(value);
	if (node.type === "VariableDeclarator") return takesName(node.init) ? node.id : undefined;
	return "left" in node && takesName(node.right) ? node.left : "id" in node ? node.id : undefined;
}

function namesIn(program: t.Program): Names {
	const names: Names = { properties: new Set(), shown: new Set(), variables: new Set() };
	const properties = new Set<t.Node | undefined>();
	traverseFast(program, (node) => {
		properties.add(propertyOf(node));
		const title = titleOf(node);
		if (isIdentifier(title)) names.shown.add(title.name);
		if (isIdentifier(node)) (properties.has(node) ? names.properties : names.variables).add(node.name);
	});
	return names;
}

/** @returns the parameters and variables that a statement declares at any depth */
function declaredIn(statement: t.Node): string[] {
	const names = new Set<string>();
	traverseFast(statement, (node) => {
		if (isFunction(node) || node.type === "VariableDeclarator" || node.type === "CatchClause")
			for (const name of Object.keys(getBindingIdentifiers(node))) names.add(name);
	});
	return [...names];
}

/**
 * Variables of the top level take the names of properties. Each statement numbers its local variables from 0.
 * @param code a bundle
 * @param unseen functions of the top level that no stack trace of a board shows
 * @returns the bundle with the same lines
 */
export function shareNames(code: string, unseen: readonly string[] = []): string {
	const program = programOf(code);
	const { properties, shown, variables } = namesIn(program);
	for (const name of unseen) shown.delete(name);
	const mayChange = (name: string) => !properties.has(name) && !shown.has(name);
	const namesOf = (statement: t.Node) => Object.keys(getBindingIdentifiers(statement, false, true));
	const top = new Set(program.body.flatMap(namesOf));
	const spare = [...properties].filter(
		(name) => /^[a-z]/.test(name) && !variables.has(name) && isValidIdentifier(name),
	);
	const hidden = program.body.filter(({ type }) => !type.startsWith("Export")).flatMap(namesOf);
	const ofTop = new Map(hidden.filter(mayChange).map((name) => [name, spare.pop()]));
	const edits: Edit[] = [];
	for (const statement of program.body) {
		const locals = declaredIn(statement).filter((name) => mayChange(name) && !top.has(name));
		const ofLocals = new Map(locals.map((name, number) => [name, `$${number}`]));
		traverseFast(statement, (node) => {
			const text = isIdentifier(node) ? (ofLocals.get(node.name) ?? ofTop.get(node.name)) : undefined;
			if (text !== undefined) edits.push({ start: node.start as number, end: node.end as number, text });
		});
	}
	return apply(code, edits);
}
