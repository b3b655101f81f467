/**
 * Finds out where a program could notice the translation. A native replaces its function after the top level has run, and
 * it is another object: it has no prototype and none of the function's properties. On a board, neither of them has a
 * `name` or a `length`.
 *
 * The search goes by names and ignores scopes, so it may refuse too much. The bundler renames inner variables that have
 * the name of a variable of the top level.
 */
import type * as t from "@babel/types";
import { getBindingIdentifiers, isClass, isFunction, isIdentifier, isReferenced, traverse } from "@babel/types";
import { isMember } from "./classes.ts";

/** A node and the nodes around it, from the inside. */
type Path = readonly [node: t.Node, parent: t.Node, ...outer: t.Node[]];

function pathsIn(root: t.Node): Path[] {
	const paths: Path[] = [];
	traverse(root, (node, ancestors) => {
		if (ancestors.length > 0) paths.push([node, ...ancestors.map((each) => each.node).reverse()] as unknown as Path);
	});
	return paths;
}

/** @returns undefined unless the node reads a variable */
const nameRead = ([node, parent, outer]: Path) =>
	isIdentifier(node) && isReferenced(node, parent, outer) ? node.name : undefined;

const isCalled = ([node, parent]: Path) =>
	parent.type.endsWith("CallExpression") && (parent as t.CallExpression).callee === node;

/** @returns the name of a member or a property; undefined if only the running program knows it */
function keyOf(node: t.Node): string | undefined {
	const key = isMember(node) ? node.property : "key" in node ? node.key : undefined;
	return isIdentifier(key) && !("computed" in node && node.computed) ? key.name : textOf(key);
}

function textOf(node: t.Node | undefined): string | undefined {
	if (node?.type === "StringLiteral" || node?.type === "NumericLiteral") return String(node.value);
	// A private name or a symbol is equal to no other name.
	if (node?.type === "PrivateName") return `#${node.id.name}`;
	return node && isMember(node) && isIdentifier(node.object, { name: "Symbol" }) ? `@${keyOf(node)}` : undefined;
}

/** The bundler fills a module's namespace with `__export(namespace, { name: () => name })`, which reads nothing yet. */
function namespaceFilledBy(node: t.Node): string | undefined {
	const call = node.type === "ExpressionStatement" ? node.expression : undefined;
	const isFilling = call?.type === "CallExpression" && isIdentifier(call.callee, { name: "__export" });
	return isFilling ? (call.arguments[0] as t.Identifier).name : undefined;
}

/** The entry of a bundle for the SDK copies each namespace for other modules, and nothing in the bundle reads the copies. */
const isHandedOut = ([, parent, ...outer]: Path) =>
	parent.type === "SpreadElement" &&
	outer.some((node) => node.type === "VariableDeclarator" && isIdentifier(node.id, { name: "entry_default" }));

/** @returns true if a statement only declares functions or classes, and so runs none of the program's code */
function onlyDeclares(node: t.Node | null | undefined): boolean {
	if (node?.type === "VariableDeclaration") return node.declarations.every(({ init }) => onlyDeclares(init));
	if (!isClass(node)) return isFunction(node);
	const runs = (member: t.Node) =>
		keyOf(member) === undefined || (member.type !== "ClassMethod" && "static" in member && member.static);
	return isIdentifier(node.superClass ?? { type: "Identifier", name: "Object" }) && !node.body.body.some(runs);
}

/** @returns the names that the top level reads while it runs, also through the functions and classes that it reads */
function namesInEarlyUse(statements: readonly t.Statement[]): Set<string> {
	const declaring = new Map<string | undefined, t.Statement>();
	for (const node of statements)
		for (const name of [...Object.keys(getBindingIdentifiers(node, false, true)), namespaceFilledBy(node)])
			declaring.set(name, node);
	const runs = (node: t.Node) => !onlyDeclares(node) && !namespaceFilledBy(node) && !node.type.startsWith("Export");
	const running = new Set(statements.filter(runs));
	const names = new Set<string>();
	// The loop also visits the statements that it adds.
	for (const statement of running)
		for (const path of pathsIn(statement)) {
			const [node, parent] = path;
			// A static block or field reaches its class through `this`.
			const name =
				isClass(node) && parent.type === "VariableDeclarator" ? (parent.id as t.Identifier).name : nameRead(path);
			if (name === undefined || isHandedOut(path)) continue;
			names.add(name);
			running.add(declaring.get(name) ?? statement);
		}
	for (const node of running) if (node.type === "ClassDeclaration" && node.id) names.add(node.id.name);
	return names;
}

/** @returns the names that a node may give an object as own properties, in spite of a frozen prototype; undefined is any */
function namesDefinedBy([node, ...outer]: Path): (string | undefined)[] {
	// The fields of a derived class go to the object that the base constructor returns.
	if (node.type === "ReturnStatement" && node.argument)
		return (outer.find((each) => isFunction(each)) as t.ClassMethod).kind === "constructor" ? [undefined] : [];
	if (keyOf(node) === "__proto__") return [undefined];
	if (node.type !== "CallExpression" || !isMember(node.callee)) return [];
	const [, second] = node.arguments;
	const called = `${(node.callee.object as t.Identifier).name}.${keyOf(node.callee)}`;
	if (/^(Object|Reflect)\.defineProperty$/.test(called)) return [textOf(second)];
	if (/^Object\.(defineProperties|create)$/.test(called) && second)
		return second.type === "ObjectExpression" ? second.properties.map(keyOf) : [undefined];
	return /^(Object|Reflect)\.(setPrototypeOf|construct)$/.test(called) ? [undefined] : [];
}

/** @returns true unless the use of a built-in object, such as `Math`, only reads or calls one of its properties */
function mayChange([node, parent, outer]: Path): boolean {
	if (!isMember(parent) || parent.object !== node) return true;
	return ("left" in outer && outer.left === parent && outer.type !== "BinaryExpression") || isDeletion(outer);
}

const isDeletion = (node: t.Node) => node.type === "UnaryExpression" && node.operator === "delete";

export class Meaning {
	/** Variables whose value the program may keep or look at. */
	private readonly values = new Set<string>();
	/** Names that the top level reads while it runs. */
	readonly early: ReadonlySet<string>;
	/** Properties that an object may get although its frozen prototype has them; undefined stands for any. */
	private readonly defined = new Set<string | undefined>();
	/** Global variables that the program may change, or whose properties it may change. */
	readonly changed = new Set<string | undefined>();

	constructor({ body }: t.Program) {
		this.early = namesInEarlyUse(body);
		// A namespace that the top level does not read gives out nothing but natives.
		const matters = (namespace: string | undefined) => namespace === undefined || this.early.has(namespace);
		for (const path of body.filter((node) => matters(namespaceFilledBy(node))).flatMap(pathsIn)) {
			const [node] = path;
			const name = nameRead(path);
			if (name !== undefined && !isCalled(path)) this.values.add(name);
			if (name === "Math" && mayChange(path)) this.changed.add(name);
			if (isMember(node) && isIdentifier(node.object, { name: "globalThis" })) this.changed.add(keyOf(node));
			for (const key of namesDefinedBy(path)) this.defined.add(key);
		}
	}

	/** @returns why no native may replace a function of the top level; undefined if one may */
	objectionToFunction(name: string): string | undefined {
		return this.values.has(name) ? "the program uses it as a value, and a native would be another object" : undefined;
	}

	/** @param owner the name of the class @returns why no native may replace a method or a getter; undefined if one may */
	objectionToMember(member: t.ClassMethod, owner: string, { body }: t.ClassBody): string | undefined {
		const name = keyOf(member);
		if (this.early.has(owner)) return "the top level uses its class, and may keep or replace it";
		const replaces = (later: t.Node) =>
			later.type === "ClassMethod" &&
			!later.static &&
			(keyOf(later) ?? name) === name &&
			!(member.kind === "get" && later.kind === "set");
		return body.slice(body.indexOf(member) + 1).some(replaces) ? "a later member may replace it" : undefined;
	}

	/** @returns false if the frozen prototype of an object does not tell which method or getter of this name it has */
	isFoundByClass(name: string, owner: string): boolean {
		return !this.defined.has(name) && !this.defined.has(undefined) && !this.early.has(owner);
	}
}
