/**
 * Finds the translated functions that anything but compact code may call. Only those need an object of the engine, which
 * costs flash: a stack trace leaves out a native that is none, and some built-ins do not take it for a function.
 *
 * The search goes by names, so it may find too much.
 */
import type * as t from "@babel/types";
import { isIdentifier, traverseFast } from "@babel/types";
import { OF_ENGINE } from "../toolchain/private.ts";
import { isMember } from "./classes.ts";
import { type Declaration, hasThis } from "./declarations.ts";

/** @returns the functions of namespaces. Other modules copy them before natives replace them, so their JavaScript runs too */
function handedOutBy(program: t.Program): Set<string> {
	const names = new Set<string>();
	traverseFast(program, (node) => {
		if (node.type === "ArrowFunctionExpression" && isIdentifier(node.body)) names.add(node.body.name);
	});
	return names;
}

/**
 * @param foreign the names by which other modules may call a method
 * @param isInner says whether no program sees the classes of a file. A trace then shows only the caller of their methods
 */
export function findReached(
	program: t.Program,
	translated: readonly Declaration[],
	foreign: Iterable<string>,
	isInner: (file: string) => boolean,
): Set<Declaration> {
	const handedOut = handedOutBy(program);
	const compact = new Set<t.Node>(
		translated.flatMap((each) => (!each.owner && handedOut.has(each.name) ? [] : each.node)),
	);
	const [methods, variables] = [new Set([...OF_ENGINE, ...foreign]), new Set<string>()];
	let compactEnd = 0;
	traverseFast(program, (node) => {
		if (compact.has(node)) compactEnd = node.end as number;
		if ((node.start as number) < compactEnd) return;
		if (isIdentifier(node)) variables.add(node.name);
		if ("callee" in node && isMember(node.callee) && isIdentifier(node.callee.property))
			methods.add(node.callee.property.name);
	});
	// A method without `this` also works as a callback.
	const isReached = ({ name, node, owner, title }: Declaration) =>
		owner === undefined ? variables.has(name) : (methods.has(name) && !isInner(title.split(" ")[0])) || !hasThis(node);
	return new Set(translated.filter(isReached));
}
