/** Finds the functions of a bundle that a native can replace: those of its top level, and the methods of its classes. */
import {
	type ClassDeclaration,
	type ClassExpression,
	type ClassMethod,
	type FunctionDeclaration,
	getBindingIdentifiers,
	isClassExpression,
	isIdentifier,
	type Node,
	type Statement,
	traverseFast,
} from "@babel/types";
import type { Bundle } from "../toolchain/bundle";
import { assignedNames, programOf } from "../toolchain/source";

export interface Declaration {
	/** "FILE NAME" */
	readonly title: string;
	/** The line of the bundle on which the text begins, from 1. */
	readonly line: number;
	/** Parameters and body. */
	readonly text: string;
	/** The name of the property, if the function is its getter. */
	readonly getterOf: string | undefined;
	/** @returns the statement that puts the value of an expression in the function's place */
	replace(expression: string): string;
}

export interface Declarations {
	readonly functions: readonly Declaration[];
	/** Names whose value is final when the top level has run. */
	readonly constants: ReadonlySet<string>;
}

/** The global objects that translated code reads. A board has them frozen. */
const BUILT_IN = ["Math", "Number", "Infinity", "NaN"];

function has(node: Node, type: Node["type"]): boolean {
	let isFound = false;
	traverseFast(node, (inner) => {
		isFound ||= inner.type === type;
	});
	return isFound;
}

function classesOf(statement: Statement): [name: string, node: ClassDeclaration | ClassExpression][] {
	if (statement.type === "ClassDeclaration") return [[statement.id?.name ?? "", statement]];
	if (statement.type !== "VariableDeclaration") return [];
	return statement.declarations.flatMap(({ id, init }) =>
		isIdentifier(id) && isClassExpression(init) ? [[id.name, init] as [string, ClassExpression]] : [],
	);
}

export function findDeclarations({ code, origin }: Bundle): Declarations {
	const program = programOf(code);
	const assigned = assignedNames(program);
	const functions: Declaration[] = [];
	const add = (node: FunctionDeclaration | ClassMethod, name: Node, replace: Declaration["replace"]) => {
		if (node.async || node.generator || !isIdentifier(name)) return;
		const line = name.loc?.start.line ?? 0;
		const getterOf = node.type === "ClassMethod" && node.kind === "get" ? name.name : undefined;
		const text = code.slice(name.end as number, node.end as number);
		functions.push({ title: `${origin(line)?.file} ${name.name}`, line, text, getterOf, replace });
	};
	for (const statement of program.body) {
		// A function with `this` may be a constructor, and a native is none.
		if (statement.type === "FunctionDeclaration" && statement.id && !has(statement, "ThisExpression")) {
			const { name } = statement.id;
			if (!assigned.has(name)) add(statement, statement.id, (native) => `${name} = ${native};`);
		}
		for (const [owner, { body }] of classesOf(statement))
			for (const method of body.body) {
				if (method.type !== "ClassMethod" || method.computed || method.static) continue;
				// These words have no meaning outside the class.
				if (!["method", "get"].includes(method.kind) || has(method, "Super") || has(method, "PrivateName")) continue;
				const key = code.slice(method.key.start as number, method.key.end as number);
				const field = method.kind === "get" ? "get" : "value";
				add(
					method,
					method.key,
					(native) => `Object.defineProperty(${owner}.prototype, "${key}", { ${field}: ${native} });`,
				);
			}
	}
	const declared = program.body.flatMap((statement) => Object.keys(getBindingIdentifiers(statement, false, true)));
	return { functions, constants: new Set([...BUILT_IN, ...declared].filter((name) => !assigned.has(name))) };
}
