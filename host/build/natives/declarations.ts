/** Finds the functions of a bundle that a native can replace: those of its top level, and the methods of its classes. */
import type * as t from "@babel/types";
import { getBindingIdentifiers, isIdentifier, traverseFast } from "@babel/types";
import type { Bundle } from "../toolchain/bundle.ts";
import { assignedNames, classesOf, programOf } from "../toolchain/source.ts";
import { type Class, describeClasses } from "./classes.ts";
import { Meaning } from "./meaning.ts";
import { PROBE, SELF_TEST_CODE } from "./self-test.ts";

export interface Declaration {
	/** "FILE NAME" */
	readonly title: string;
	readonly name: string;
	readonly node: t.FunctionDeclaration | t.ClassMethod;
	/** The name of its class. */
	readonly owner?: string;
	/** The name that only the class itself has for itself: `const owner = class innerName {}`. */
	readonly innerName?: string | undefined;
	/** Why the program could notice a native in its place. */
	readonly objection: string | undefined;
	readonly isSelfTest: boolean;
}

export interface Declarations {
	readonly program: t.Program;
	readonly functions: readonly Declaration[];
	readonly classes: readonly Class[];
	/** Names whose value is final when the top level has run. */
	readonly constants: ReadonlySet<string>;
	/** Names that are imported from Balsa's native modules. */
	readonly natives: ReadonlySet<string>;
	readonly meaning: Meaning;
}

/** Global names that translated code takes for constants. A board has them frozen. */
const BUILT_IN = ["Math", "Number", "Infinity", "NaN"];

export function hasThis(node: t.Node): boolean {
	let isFound = false;
	traverseFast(node, (inner) => {
		isFound ||= inner.type === "ThisExpression";
	});
	return isFound;
}

const namesOf = (statement: t.Statement) => Object.keys(getBindingIdentifiers(statement, false, true));

/** @param natives the imports of Balsa's native modules @returns the names whose value only an assignment can change */
function constantsOf({ body }: t.Program, natives: readonly t.Statement[], { changed }: Meaning): string[] {
	// Another module may assign to a variable that it exports by name.
	const isLive = (node: t.Statement) =>
		node.type === "ImportDeclaration" &&
		!natives.includes(node) &&
		node.specifiers.some(({ type }) => type === "ImportSpecifier");
	const declared = body.flatMap(namesOf);
	// The program's own `Math` is no constant, so that its functions do not become instructions.
	const own = body.flatMap((node) => (isLive(node) ? [] : namesOf(node))).filter((name) => name !== "Math");
	return [...BUILT_IN.filter((name) => !changed.has(name) && !declared.includes(name)), ...own];
}

export function findDeclarations({ code, natives, origin }: Bundle): Declarations {
	const program = programOf(code + SELF_TEST_CODE);
	const meaning = new Meaning(program);
	const assigned = assignedNames(program);
	const classes = new Map(program.body.flatMap(classesOf).filter(([name]) => !assigned.has(name)));
	const functions: Declaration[] = [];
	const add = (node: Declaration["node"], key: t.Node, objection?: string, owner?: string) => {
		if (node.async || node.generator || !isIdentifier(key)) return;
		const { name } = key;
		const title = `${origin(key.loc?.start.line ?? 0)?.file} ${name}`;
		functions.push({
			title,
			name,
			node,
			objection,
			isSelfTest: (node.start as number) >= code.length,
			...(owner !== undefined && { owner, innerName: classes.get(owner)?.id?.name }),
		});
	};
	for (const statement of program.body) {
		// A function with `this` may be a constructor, and a native is none.
		if (statement.type === "FunctionDeclaration" && statement.id && !hasThis(statement))
			if (!assigned.has(statement.id.name))
				add(statement, statement.id, meaning.objectionToFunction(statement.id.name));
		for (const [owner, { body }] of classesOf(statement).filter(([name]) => classes.has(name)))
			for (const member of body.body)
				if (member.type === "ClassMethod" && !member.computed && !member.static && /^(method|get)$/.test(member.kind))
					add(member, member.key, meaning.objectionToMember(member, owner, body), owner);
	}
	const imports = program.body.filter(
		(node) => node.type === "ImportDeclaration" && natives.includes(node.source.value),
	);
	return {
		program,
		functions,
		classes: describeClasses(classes),
		constants: new Set(constantsOf(program, imports, meaning).filter((name) => !assigned.has(name))),
		natives: new Set([...imports.flatMap(namesOf), PROBE]),
		meaning,
	};
}
