/** The classes of a bundle's top level, and a guess of which of them a function uses. A wrong guess only costs time. */
import type * as t from "@babel/types";
import { isIdentifier, traverseFast } from "@babel/types";

export interface Class {
	readonly name: string;
	readonly node: t.Class;
	/** In the order in which an object gets them. */
	readonly fields: readonly string[];
	/** The methods and accessors that its objects get, without those that a field hides. */
	readonly methods: ReadonlyMap<string, t.ClassMethod>;
	/** Its own name in lower case, and the names of the fields that get a new object of it. */
	readonly holders: ReadonlySet<string | undefined>;
}

/** @returns the members of a class behind those of its ancestors; undefined if some of them are not known */
function membersOf(node: t.Class | undefined, all: ReadonlyMap<string, t.Class>): t.Node[] | undefined {
	const isUnknown = (member: t.Node) =>
		("computed" in member && member.computed) || ("key" in member && member.key.type === "StringLiteral");
	if (node === undefined || node.body.body.some(isUnknown)) return undefined;
	const { body, superClass } = node;
	const inherited = superClass ? membersOf(all.get(isIdentifier(superClass) ? superClass.name : ""), all) : [];
	return inherited && [...inherited, ...body.body.filter((member) => !("static" in member && member.static))];
}

const lastNameOf = (node: t.Node) => pathOf(node)?.split(".").at(-1);

/** @returns the `holders` of each class, by its name */
function holdersIn(all: ReadonlyMap<string, t.Class>): Map<string | undefined, Set<string | undefined>> {
	const holders: ReturnType<typeof holdersIn> = new Map(
		[...all.keys()].map((name) => [name, new Set([name.toLowerCase()])]),
	);
	const note = (target: t.Node, value?: t.Node | null) => {
		if (value?.type === "NewExpression" && pathOf(target)) holders.get(pathOf(value.callee))?.add(lastNameOf(target));
	};
	for (const each of all.values())
		traverseFast(each, (node) => {
			if (node.type === "ClassProperty") note(node.key, node.value);
			if (node.type === "AssignmentExpression") note(node.left, node.right);
		});
	return holders;
}

/** @param all by name @returns those whose members are all known */
export function describeClasses(all: ReadonlyMap<string, t.Class>): Class[] {
	const holders = holdersIn(all);
	return [...all].flatMap(([name, node]) => {
		const fields = new Set<string>();
		const methods = new Map<string, t.ClassMethod>();
		for (const member of membersOf(node, all) ?? [])
			if (member.type === "ClassProperty" && isIdentifier(member.key)) fields.add(member.key.name);
			else if (member.type === "ClassMethod" && isIdentifier(member.key)) methods.set(member.key.name, member);
		for (const field of fields) methods.delete(field);
		return fields.size + methods.size > 0
			? [{ name, node, fields: [...fields], methods, holders: new Set(holders.get(name)) }]
			: [];
	});
}

export type Member = t.MemberExpression | t.OptionalMemberExpression;
export const isMember = (node: t.Node): node is Member => node.type.endsWith("MemberExpression");

/** @returns `this`, or names with dots between them; undefined for another expression */
export function pathOf(node: t.Node): string | undefined {
	if (node.type === "ThisExpression") return "this";
	if (isIdentifier(node)) return node.name;
	return isMember(node) && !node.computed && pathOf(node.object)
		? `${pathOf(node.object)}.${pathOf(node.property)}`
		: undefined;
}

/** @returns the classes that may have a property of an object, and those of them that the object's name suggests */
export type Guess = (object: t.Node, name: string) => Readonly<Record<"possible" | "likely", readonly Class[]>>;

/** By the name of a field or method: the classes that have it. */
export type Owners = ReadonlyMap<string, readonly Class[]>;

export function ownersIn(classes: readonly Class[]): Owners {
	const owners = new Map<string, Class[]>();
	for (const each of classes)
		for (const name of [...each.fields, ...each.methods.keys()]) owners.set(name, [...(owners.get(name) ?? []), each]);
	return owners;
}

/** An object is of a class that has all the properties which the function uses of it. */
export function guessIn(node: t.FunctionDeclaration | t.ClassMethod, owners: Owners): Guess {
	const used = new Map<string | undefined, Set<string>>();
	const note = (object: t.Node, key: t.Node) => {
		if (isIdentifier(key)) used.set(pathOf(object), (used.get(pathOf(object)) ?? new Set<string>()).add(key.name));
	};
	traverseFast(node, (inner) => {
		if (isMember(inner) && !inner.computed) note(inner.object, inner.property);
		if (inner.type === "VariableDeclarator" && inner.id.type === "ObjectPattern" && inner.init)
			for (const property of inner.id.properties) if ("key" in property) note(inner.init, property.key);
	});
	used.delete(undefined);
	const ownersOfAll = ([first, ...others]: Set<string>) =>
		owners.get(first)?.filter((each) => others.every((other) => owners.get(other)?.includes(each)));
	const fittingByPath = new Map(Array.from(used, ([path, names]) => [path, ownersOfAll(names)]));
	return (object, name) => {
		const named = owners.get(name) ?? [];
		const fitting = fittingByPath.get(pathOf(object))?.filter((each) => named.includes(each)) ?? [];
		const own = fitting.filter(({ methods }) => "key" in node && methods.get(pathOf(node.key) ?? "") === node);
		const possible = [object.type === "ThisExpression" ? own : [], fitting].find(({ length }) => length > 0) ?? named;
		const likely = possible.filter(({ holders }) => holders.has(lastNameOf(object)));
		return { possible, likely: likely.length > 0 ? likely : possible };
	};
}
