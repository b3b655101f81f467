/**
 * Makes a bundle faster for an interpreter without changing its behaviour:
 *
 *   assert(a < b, "reason");              (a < b) || assert(false, "reason");       saves a call, some 800 instructions
 *   const { raft, sender: to } = this;    const raft = this.raft, to = this.sender;    saves a temporary, some 260
 *   LIMIT                                 1024                                      saves a captured variable
 *
 * V8 gains nothing from this, so only images for XS are rewritten. Lines keep their numbers.
 */
import {
	type CallExpression,
	type Expression,
	isIdentifier,
	isMemberExpression,
	isObjectProperty,
	isStringLiteral,
	isThisExpression,
	type Program,
	traverseFast,
	type VariableDeclaration,
} from "@babel/types";
import { transform } from "esbuild";
import { apply, assignedNames, type Edit, programOf } from "./source.ts";

/** The function `assert` of core/assert.ts; in a bundle its name may have a number at its end. */
const ASSERT = /^assert\d*$/;

/** @param code a bundle @returns the bundle with its assertions and object patterns expanded */
export function openCalls(code: string): string {
	const edits: Edit[] = [];
	const { body } = programOf(code);
	const hasAssert = body.some((node) => node.type === "FunctionDeclaration" && ASSERT.test(node.id?.name ?? ""));
	traverseFast({ type: "Program", body } as Program, (node) => {
		if (node.type === "VariableDeclaration") edits.push(...openPattern(code, node));
		if (!hasAssert || node.type !== "ExpressionStatement" || node.expression.type !== "CallExpression") return;
		edits.push(...openAssertion(node.expression));
	});
	return apply(code, edits);
}

/** The result must stay a single expression: a following `else` belongs to an `if` before it. */
function openAssertion({ arguments: words, callee, end, start }: CallExpression): Edit[] {
	const [condition, reason] = words;
	if (!isIdentifier(callee) || !ASSERT.test(callee.name) || words.length !== 2 || !isStringLiteral(reason)) return [];
	return [
		{ start: start as number, end: condition.start as number, text: "(" },
		{ start: condition.end as number, end: reason.start as number, text: `) || ${callee.name}(false, ` },
		{ start: reason.end as number, end: end as number, text: ")" },
	];
}

/**
 * Reads the same properties in the same order, and evaluates nothing twice. If the source is more than a name, only a
 * pattern with a single property is rewritten. Patterns with defaults, rest or nesting are not rewritten.
 */
function openPattern(code: string, { declarations }: VariableDeclaration): Edit[] {
	const [{ end, id, init, start }] = declarations;
	if (declarations.length !== 1 || id.type !== "ObjectPattern" || !init || !isPath(init)) return [];
	const pairs: [string, string][] = [];
	for (const property of id.properties) {
		if (!isObjectProperty(property) || property.computed) return [];
		if (!isIdentifier(property.key) || !isIdentifier(property.value)) return [];
		pairs.push([property.value.name, property.key.name]);
	}
	const source = code.slice(init.start as number, init.end as number);
	// If the object has the same name as one of the variables, the code is wrong; it then stays unchanged.
	if (pairs.some(([name]) => name === source) || (pairs.length > 1 && isMemberExpression(init))) return [];
	const text = pairs.map(([name, property]) => `${name} = ${source}.${property}`).join(", ");
	return [{ start: start as number, end: end as number, text }];
}

/** @returns true for names with dots between them */
function isPath(node: Expression): boolean {
	if (isMemberExpression(node))
		return !node.computed && isIdentifier(node.property) && isPath(node.object as Expression);
	return isIdentifier(node) || isThisExpression(node);
}

/**
 * Replaces numeric constants by their values. It removes their declarations, so their names are unbound wherever they
 * meant the constant. esbuild's `define` replaces only unbound names, so variables that shadow a constant stay
 * unchanged.
 * @param code a bundle; `map` its source map
 */
export async function inlineConstants(code: string, map: string): Promise<{ code: string; map: string }> {
	const program = programOf(code);
	const kept = assignedNames(program);
	const known = new Map<string, number>();
	const edits: Edit[] = [];
	for (const node of program.body) {
		if (node.type !== "VariableDeclaration" || node.declarations.length !== 1) continue;
		const [{ id, init }] = node.declarations;
		if (!isIdentifier(id) || !init || kept.has(id.name)) continue;
		const value = evaluate(init, code, known);
		if (value === undefined) continue;
		known.set(id.name, value);
		edits.push({ start: node.start as number, end: node.end as number, text: "" });
	}
	const inline = `//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString("base64")}`;
	const result = await transform(`${apply(code, edits)}\n${inline}\n`, {
		define: Object.fromEntries(Array.from(known, ([name, value]) => [name, String(value)])),
		target: "es2022",
		format: "esm",
		charset: "utf8",
		sourcemap: "external",
		sourcefile: "main.js",
	});
	return { code: result.code, map: result.map };
}

/** @returns the value of an expression over numbers and known constants; undefined for any other */
function evaluate(expression: Expression, code: string, known: ReadonlyMap<string, number>): number | undefined {
	let isArithmetic = true;
	const used = new Map<string, number | undefined>();
	traverseFast(expression, (node) => {
		if (isIdentifier(node)) used.set(node.name, known.get(node.name));
		else isArithmetic &&= ["NumericLiteral", "UnaryExpression", "BinaryExpression"].includes(node.type);
	});
	if (!isArithmetic || [...used.values()].includes(undefined)) return undefined;
	const text = code.slice(expression.start as number, expression.end as number);
	const value: unknown = new Function(...used.keys(), `return (${text});`)(...used.values());
	return typeof value === "number" && Number.isFinite(value) ? value : undefined;
}
