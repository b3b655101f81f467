/** Finds the functions of a bundle that a native can replace: those of its top level, and the methods of its classes. */
import type * as t from "@babel/types";
import { getBindingIdentifiers, isClassExpression, isIdentifier, traverseFast } from "@babel/types";
import type { Bundle } from "../toolchain/bundle";
import { assignedNames, programOf } from "../toolchain/source";
import { type Class, describeClasses } from "./classes";

export interface Declaration {
	/** "FILE NAME" */
	readonly title: string;
	readonly name: string;
	readonly node: t.FunctionDeclaration | t.ClassMethod;
	/** The name of its class. */
	readonly owner?: string;
	/** The name that only the class itself has for itself: `const owner = class innerName {}`. */
	readonly innerName?: string | undefined;
}

export interface Declarations {
	readonly functions: readonly Declaration[];
	readonly classes: readonly Class[];
	/** Names whose value is final when the top level has run. */
	readonly constants: ReadonlySet<string>;
	/** Names that are imported from Balsa's native modules. */
	readonly natives: ReadonlySet<string>;
}

/** Global names that translated code takes for constants. A board has them frozen. */
const BUILT_IN = ["Math", "Number", "Infinity", "NaN"];

function hasThis(node: t.Node): boolean {
	let isFound = false;
	traverseFast(node, (inner) => {
		isFound ||= inner.type === "ThisExpression";
	});
	return isFound;
}

function classesOf(statement: t.Statement): [name: string, node: t.Class][] {
	if (statement.type === "ClassDeclaration") return [[statement.id?.name ?? "", statement]];
	if (statement.type !== "VariableDeclaration") return [];
	return statement.declarations.flatMap(({ id, init }) =>
		isIdentifier(id) && isClassExpression(init) ? [[id.name, init] as [string, t.Class]] : [],
	);
}

export function findDeclarations({ code, natives, origin }: Bundle): Declarations {
	const program = programOf(code);
	const assigned = assignedNames(program);
	const classes = new Map(program.body.flatMap(classesOf).filter(([name]) => !assigned.has(name)));
	const functions: Declaration[] = [];
	const add = (node: Declaration["node"], key: t.Node, owner?: string) => {
		if (node.async || node.generator || !isIdentifier(key)) return;
		const { name } = key;
		const title = `${origin(key.loc?.start.line ?? 0)?.file} ${name}`;
		functions.push({
			title,
			name,
			node,
			...(owner !== undefined && { owner, innerName: classes.get(owner)?.id?.name }),
		});
	};
	for (const statement of program.body) {
		// A function with `this` may be a constructor, and a native is none.
		if (statement.type === "FunctionDeclaration" && statement.id && !hasThis(statement))
			if (!assigned.has(statement.id.name)) add(statement, statement.id);
		for (const [owner, { body }] of classesOf(statement).filter(([name]) => classes.has(name)))
			for (const member of body.body)
				if (member.type === "ClassMethod" && !member.computed && !member.static && /^(method|get)$/.test(member.kind))
					add(member, member.key, owner);
	}
	const namesOf = (statement: t.Statement) => Object.keys(getBindingIdentifiers(statement, false, true));
	const imports = program.body.filter(
		(node) => node.type === "ImportDeclaration" && natives.includes(node.source.value),
	);
	const constants = [...BUILT_IN, ...program.body.flatMap(namesOf)].filter((name) => !assigned.has(name));
	return {
		functions,
		classes: describeClasses(classes),
		constants: new Set(constants),
		natives: new Set(imports.flatMap(namesOf)),
	};
}
