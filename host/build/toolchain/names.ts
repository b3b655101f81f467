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
import { apply, type Edit, programOf } from "./source.ts";

interface Names {
	/** Of properties, imports and exports. */
	readonly properties: Set<string>;
	/** Of functions and classes, which a stack trace may show. */
	readonly shown: Set<string>;
	/** Each place that names a variable. */
	readonly uses: Set<t.Identifier>;
	/** Where a name is both a property and a variable, as in `{ name }`. */
	readonly shorthands: Set<t.Node["start"]>;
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
	const names: Names = { properties: new Set(), shown: new Set(), uses: new Set(), shorthands: new Set() };
	const properties = new Set<t.Node | undefined>();
	traverseFast(program, (node) => {
		properties.add(propertyOf(node));
		const title = titleOf(node);
		if (isIdentifier(title)) names.shown.add(title.name);
		if (node.type === "ObjectProperty" && node.shorthand) names.shorthands.add(node.start);
		if (!isIdentifier(node)) return;
		if (properties.has(node)) names.properties.add(node.name);
		else names.uses.add(node);
	});
	return names;
}

/** @returns the parameters and variables that a function declares at any depth */
function declaredIn(root: t.Node): string[] {
	const names = new Set<string>();
	traverseFast(root, (node) => {
		if (isFunction(node) || node.type === "VariableDeclarator" || node.type === "CatchClause")
			for (const name of Object.keys(getBindingIdentifiers(node))) names.add(name);
	});
	return [...names];
}

/** Each outermost function numbers its local variables from 0. @returns the new name of each use of such a variable */
function numberLocals(program: t.Program, uses: Names["uses"], stays: (name: string) => boolean) {
	const numbered = new Map<t.Node, string>();
	let locals: string[] = [];
	let localsEnd = 0;
	traverseFast(program, (node) => {
		if ((node.start as number) >= localsEnd) {
			locals = isFunction(node) ? declaredIn(node).filter((name) => !stays(name)) : [];
			if (isFunction(node)) localsEnd = node.end as number;
		}
		if (isIdentifier(node) && uses.has(node) && locals.includes(node.name))
			numbered.set(node, `$${locals.indexOf(node.name)}`);
	});
	return numbered;
}

/**
 * Local variables are numbered, and those of the top level take the names of properties.
 * @param code a bundle
 * @param unseen functions of the top level that no stack trace of a board shows
 * @returns the bundle with the same lines
 */
export function shareNames(code: string, unseen: readonly string[] = []): string {
	const program = programOf(code);
	const { properties, shorthands, shown, uses } = namesIn(program);
	for (const name of unseen) shown.delete(name);
	const namesOf = (statement: t.Node) => Object.keys(getBindingIdentifiers(statement, false, true));
	const top = new Set(program.body.flatMap(namesOf));
	const ofLocals = numberLocals(program, uses, (name) => shown.has(name) || top.has(name));
	const taken = new Set([...uses].flatMap((node) => (ofLocals.has(node) ? [] : node.name)));
	const spare = [...properties].filter((name) => /^[a-z]/.test(name) && !taken.has(name) && isValidIdentifier(name));
	const hidden = program.body.filter(({ type }) => !type.startsWith("Export")).flatMap(namesOf);
	const mayChange = (name: string) => !properties.has(name) && !shown.has(name);
	const ofTop = new Map(hidden.filter(mayChange).map((name) => [name, spare.pop()]));
	const edits = [...uses].flatMap((node) => {
		const { end, name, start } = node;
		const text = ofLocals.get(node) ?? ofTop.get(name);
		return text === undefined ? [] : ({ start, end, text: shorthands.has(start) ? `${name}: ${text}` : text } as Edit);
	});
	return apply(code, edits);
}
