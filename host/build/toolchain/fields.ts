/**
 * XS makes a hidden function for the fields of each class, which takes over 100 bytes of flash. So the fields move into the
 * constructor, in their order:
 *
 *   count = 0;                    constructor(log) { this.count = 0;
 *   log;                          this.log = log;
 *   constructor(log) {
 *     this.log = log;
 *   }                             }
 *
 * A class stays as it is if a program could tell the difference. That assumes code like Balsa's, which changes no
 * prototype, and whose constructors return no other object.
 */
import type * as t from "@babel/types";
import { getBindingIdentifiers, isClass, isFunction, isIdentifier, traverseFast } from "@babel/types";
import { propertyOf } from "./names.ts";
import { ownKeyOf } from "./private.ts";
import { apply, classesOf, type Edit, programOf } from "./source.ts";

interface Parts {
	readonly fields: readonly t.ClassProperty[];
	readonly ctor: t.ClassMethod | undefined;
	/** The constructor's call of `super`. */
	readonly first: t.Statement | undefined;
}

const nameOf = (member: t.Node) => (propertyOf(member) as t.Identifier | undefined)?.name;
const methodsOf = ({ body }: t.Class) => body.body.filter(({ type }) => type === "ClassMethod").map(nameOf);

function nodesIn(roots: readonly (t.Node | null | undefined)[]): t.Node[] {
	const nodes: t.Node[] = [];
	for (const root of roots) traverseFast(root, (node) => void nodes.push(node));
	return nodes;
}

/** @returns a class and its ancestors. The last one is undefined if it is not known */
function lineOf(node: t.Class | undefined, known: ReadonlyMap<string, t.Class>): (t.Class | undefined)[] {
	return node?.superClass ? [node, ...lineOf(known.get((node.superClass as t.Identifier).name), known)] : [node];
}

/** @returns undefined unless all fields stand together before the constructor, and are made before its other statements */
function partsOf({ body: { body }, superClass }: t.Class): Parts | undefined {
	const fields = body.filter((each): each is t.ClassProperty => "value" in each && !each.static);
	const ctor = body.find((each): each is t.ClassMethod => each.type === "ClassMethod" && each.kind === "constructor");
	const at = body.indexOf(fields[0]);
	if (at < 0 || (ctor ? [...fields, ctor] : fields).some((each, i) => body[at + i] !== each)) return undefined;
	if (!superClass) return { fields, ctor, first: undefined };
	const first = ctor?.body.body[0];
	const call = first?.type === "ExpressionStatement" ? first.expression : undefined;
	return call?.type === "CallExpression" && call.callee.type === "Super" ? { fields, ctor, first } : undefined;
}

/** In the constructor, a function would lose its name, and a variable could mean another one. Its head must fit one line. */
function mayMove({ ctor, fields, first }: Parts): boolean {
	const params = ctor?.params ?? [];
	const own = [...params, ...(ctor?.body.body ?? [])].flatMap((each) => Object.keys(getBindingIdentifiers(each)));
	const values = nodesIn(fields.map(({ value }) => value));
	const keys = new Set(values.map(propertyOf));
	return (
		!values.some((node) => isFunction(node) || (isIdentifier(node) && !keys.has(node) && own.includes(node.name))) &&
		!nodesIn(params).some(({ type }) => type === "ThisExpression") &&
		[...params, first].every((node) => node?.loc?.start.line === node?.loc?.end.line)
	);
}

/** @returns by field without a value: the statement that gives it a parameter before any code can look at it */
function copiesIn({ ctor, fields, first }: Parts): Map<t.Node, { statement: t.Node; parameter: string }> {
	const copies: ReturnType<typeof copiesIn> = new Map();
	if (nodesIn(fields).some(({ type }) => type === "ThisExpression")) return copies;
	for (const statement of ctor?.body.body.slice(first ? 1 : 0) ?? []) {
		const copy = statement.type === "ExpressionStatement" ? statement.expression : undefined;
		if (copy?.type !== "AssignmentExpression" || copy.operator !== "=" || !isIdentifier(copy.right)) break;
		const field = fields.find((each) => !each.value && ownKeyOf(copy.left) && nameOf(each) === nameOf(copy.left));
		const parameter = copy.right.name;
		if (!field || copies.has(field) || !ctor?.params.some((each) => parameter in getBindingIdentifiers(each))) break;
		copies.set(field, { statement, parameter });
	}
	return copies;
}

function editsOf(code: string, parts: Parts): Edit[] {
	const { ctor, fields, first } = parts;
	const textOf = ({ end, start }: t.Node) => code.slice(start as number, end as number);
	const head = `constructor(${ctor?.params.map(textOf) ?? ""}) { ${first ? textOf(first) : ""}`;
	const copies = copiesIn(parts);
	const assignments = fields.map((field, i) => {
		const value = field.value ? "" : ` = ${copies.get(field)?.parameter ?? "undefined"}`;
		return { start: field.start, end: field.key.end, text: `${i === 0 ? head : ""}this.${nameOf(field)}${value}` };
	});
	const { end } = fields[fields.length - 1];
	const oldHead = ctor && { start: ctor.start, end: first?.end ?? (ctor.body.start as number) + 1, text: "" };
	const copied = Array.from(copies.values(), ({ statement: { end, start } }) => ({ start, end, text: "" }));
	return [...assignments, oldHead ?? { start: end, end, text: " }" }, ...copied] as Edit[];
}

/**
 * @param code a bundle
 * @param foreign the methods and accessors of the subclasses in other modules
 * @returns the bundle with the same lines
 */
export function assignFields(code: string, foreign: readonly string[]): string {
	const program = programOf(code);
	const known = new Map(program.body.flatMap(classesOf));
	const lines = nodesIn([program]).flatMap((node) => (isClass(node) ? [lineOf(node, known)] : []));
	const edits = [...known.values()].flatMap((node) => {
		const parts = partsOf(node);
		if (!parts || !mayMove(parts) || lineOf(node, known).includes(undefined)) return [];
		// A field hides a method or an accessor of a frozen prototype, but an assignment cannot.
		const related = lines.filter((line) => line.includes(node) || line.includes(undefined)).flat();
		const inherited = new Set([...foreign, ...related.flatMap((each) => (each ? methodsOf(each) : []))]);
		const isFree = (name?: string) => name !== undefined && !inherited.has(name) && !(name in Object.prototype);
		return parts.fields.map(nameOf).every(isFree) ? editsOf(code, parts) : [];
	});
	return apply(code, edits);
}
