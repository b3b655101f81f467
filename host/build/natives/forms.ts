/** Recognizes the forms of an expression that have shorter code. */
import type * as t from "@babel/types";
import { booleanLiteral, conditionalExpression } from "@babel/types";

const COMPARISONS = new Set(["<", "<=", ">", ">=", "===", "!=="]);
const [TRUE, FALSE] = [booleanLiteral(true), booleanLiteral(false)];

export const isComparison = ({ operator }: t.BinaryExpression): boolean => COMPARISONS.has(operator);

/** @returns the value of simple arithmetic with literals, which the bundle has in the place of named constants */
export function numberOf(node: t.Node): number | undefined {
	if (node.type === "NumericLiteral") return node.value;
	if (node.type === "UnaryExpression" && node.operator === "-") {
		const value = numberOf(node.argument);
		return value === undefined ? undefined : -value;
	}
	if (node.type !== "BinaryExpression") return undefined;
	const [a, b] = [numberOf(node.left), numberOf(node.right)];
	if (a === undefined || b === undefined) return undefined;
	const value = { "+": a + b, "-": a - b, "*": a * b, "|": a | b }[node.operator as string];
	return Number.isFinite(value) ? value : undefined;
}

function isBoolean(node: t.Node): boolean {
	if (node.type === "LogicalExpression") return node.operator !== "??" && isBoolean(node.left) && isBoolean(node.right);
	return node.type === "BinaryExpression"
		? isComparison(node)
		: node.type === "UnaryExpression" && node.operator === "!";
}

/**
 * A condition that only decides a jump never becomes a value in a register. For example, `a < b && c` is `a < b ? c : false`.
 * @returns the same expression with `?` and `:`, if it has such a form
 */
export function asConditional(node: t.Node): t.ConditionalExpression | undefined {
	if (node.type === "ConditionalExpression") return node;
	if (isBoolean(node)) return conditionalExpression(node as t.Expression, TRUE, FALSE);
	if (node.type !== "LogicalExpression") return undefined;
	const { left, operator, right } = isBoolean(node.left) ? node : groupedRight(node);
	if (operator === "??" || !isBoolean(left)) return undefined;
	return operator === "&&" ? conditionalExpression(left, right, FALSE) : conditionalExpression(left, TRUE, right);
}

/** @returns `a && (b && c)` for `(a && b) && c`, so that a false `a` takes only one jump; the same for `||` and `??` */
export function groupedRight(node: t.LogicalExpression): t.LogicalExpression {
	const { left } = node;
	if (left.type !== "LogicalExpression" || left.operator !== node.operator) return node;
	return groupedRight({ ...left, right: { ...node, left: left.right } });
}
