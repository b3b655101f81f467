/**
 * Puts formulas in the place of their calls. A formula is a function of the top level that only returns an expression
 * without a side effect:
 *
 *   function aligned(bytes) { return (bytes + 15) & -16; }
 *   aligned(length)                 ((length + 15) & -16)
 *
 * So the core can name each small computation, and no engine pays for the call. The bundler has given every variable of the
 * top level a name that no inner scope declares, so a formula's names mean the same at its calls.
 */
import {
	type CallExpression,
	type FunctionDeclaration,
	type Identifier,
	isIdentifier,
	type Node,
	traverse,
	traverseFast,
} from "@babel/types";
import { apply, assignedNames, type Edit, programOf } from "./source.ts";

interface Formula {
	readonly parameters: readonly string[];
	readonly expression: Node;
	/** Where the expression reads a parameter. */
	readonly uses: readonly Identifier[];
}

const PURE = /^(Identifier|ThisExpression|(Numeric|Boolean)Literal|(Member|Binary|Logical|Conditional)Expression)$/;
const SIMPLE = /^(Identifier|ThisExpression|NumericLiteral)$/;

function isPure(expression: Node): boolean {
	let result = true;
	traverseFast(expression, (node) => {
		result &&= node.type === "UnaryExpression" ? node.operator !== "delete" : PURE.test(node.type);
	});
	return result;
}

function formulaOf({ async, body, generator, params }: FunctionDeclaration): Formula | undefined {
	const [statement] = body.body;
	if (async || generator || statement?.type !== "ReturnStatement" || !statement.argument) return undefined;
	const expression = statement.argument;
	if (!params.every((parameter) => isIdentifier(parameter)) || !isPure(expression)) return undefined;
	const parameters = params.map((parameter) => (parameter as Identifier).name);
	const uses: Identifier[] = [];
	let isFree = true;
	traverse(expression, (node, ancestors) => {
		const parent = ancestors.at(-1);
		const isKey = parent?.node.type === "MemberExpression" && parent.key === "property" && !parent.node.computed;
		if (isIdentifier(node) && !isKey && parameters.includes(node.name)) uses.push(node);
		isFree &&= node.type !== "ThisExpression" && !isIdentifier(node, { name: "arguments" });
	});
	return isFree ? { parameters, expression, uses } : undefined;
}

/** @returns undefined if an argument has a side effect, or would be computed more than once */
function inline(code: string, call: CallExpression, { expression, parameters, uses }: Formula): Edit | undefined {
	const textOf = ({ end, start }: Node) => code.slice(start as number, end as number);
	const fits = (word: Node, i: number) =>
		SIMPLE.test(word.type) || (isPure(word) && uses.filter(({ name }) => name === parameters[i]).length === 1);
	if (call.arguments.length !== parameters.length || !call.arguments.every(fits)) return undefined;
	// A member that is called gets a `this`, but a result does not.
	if (code[call.end as number] === "(") return undefined;
	const first = expression.start as number;
	const edits = uses.map(({ end, name, start }) => ({
		start: (start as number) - first,
		end: (end as number) - first,
		text: `(${textOf(call.arguments[parameters.indexOf(name)])})`,
	}));
	const text = `(${apply(textOf(expression), edits).replace(/\s*\n\s*/g, " ")})`;
	// A comment would reach to the end of the joined line.
	return text.includes("//") ? undefined : { start: call.start as number, end: call.end as number, text };
}

/** @param code a bundle @returns the bundle with the same lines. A call in another's arguments keeps that one a call. */
export function inlineFormulas(code: string): string {
	const program = programOf(code);
	const assigned = assignedNames(program);
	const formulas = new Map<string, Formula | undefined>();
	for (const node of program.body)
		if (node.type === "FunctionDeclaration" && node.id && !assigned.has(node.id.name))
			formulas.set(node.id.name, formulaOf(node));
	const edits: Edit[] = [];
	traverseFast(program, (node) => {
		const formula = node.type === "CallExpression" && isIdentifier(node.callee) && formulas.get(node.callee.name);
		const edit = formula && inline(code, node, formula);
		if (edit) edits.push(edit);
	});
	return apply(code, edits);
}
