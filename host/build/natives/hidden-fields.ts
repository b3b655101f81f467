/**
 * XS keeps each distinct name in flash. So a field that is hidden from programs borrows the name of a function or a class,
 * which the image has anyway. No other property has the new name, so each object behaves as before.
 */
import { getBindingIdentifiers, isIdentifier, type Node, traverseFast } from "@babel/types";
import type { Bundle } from "../toolchain/bundle.ts";
import { propertyOf } from "../toolchain/names.ts";
import { namesInUse, ownKeyOf, privacyIn } from "../toolchain/private.ts";
import { classesOf, type Edit } from "../toolchain/source.ts";
import type { Declarations } from "./declarations.ts";

/** These files read and write JSON, whose names no source needs to have. */
const WITH_JSON = /^application\/(alerts|page)\//;
/** The parts of the core that all others build on, such as the configuration. */
const BASE = /^core\/[\w-]+\.ts$/;
/** The engine makes objects with these properties: results of iterators, promises and patterns, errors, and descriptors. */
const OF_ENGINE = [
	...["done", "value", "status", "reason", "promise", "index", "input", "groups", "indices", "lastIndex"],
	...["message", "stack", "cause", "errors", "writable", "enumerable", "configurable", "raw", "read", "written"],
];

/** @returns by the name of each hidden field: the declarations and accesses that cannot mean an object from outside */
function fieldsIn(bundle: Bundle, program: Node, isInner: (file: string) => boolean): Map<string, Node[]> {
	const isPrivate = privacyIn(bundle, "private|protected");
	const uses = new Map<string, Node[]>();
	const fields = new Set<string>();
	const note = (node: Node) => {
		const key = propertyOf(node);
		if (!isIdentifier(key)) return;
		const file = bundle.origin(key.loc?.start.line ?? 0)?.file ?? "";
		const isInside = isInner(file) && !WITH_JSON.test(file);
		if (node.type === "ClassProperty") {
			if (!isInside && !isPrivate(node)) return;
			fields.add(key.name);
		} else if (!isInside && !BASE.test(file) && !ownKeyOf(node)) return;
		uses.set(key.name, [...(uses.get(key.name) ?? []), node]);
	};
	traverseFast(program, (node) => {
		if (node.type === "ObjectPattern") node.properties.forEach(note);
		else if (node.type === "ClassProperty" || node.type.endsWith("MemberExpression")) note(node);
	});
	return new Map([...uses].filter(([name]) => fields.has(name)));
}

function renaming(use: Node, name: string, text: string): Edit {
	const { end, start } = propertyOf(use) as Node;
	return { start, end, text: use.type === "ObjectProperty" && use.shorthand ? `${text}: ${name}` : text } as Edit;
}

/**
 * @param foreign the names that must stay, because other modules may use them or other edits change them
 * @param isInner says whether a file is one of the inner ones
 * @param unseen the functions whose names the image does not keep
 * @returns the new names by the old ones, and the edits that give them to the bundle
 */
export function borrowNames(
	bundle: Bundle,
	{ program }: Declarations,
	foreign: readonly string[],
	isInner: (file: string) => boolean,
	unseen: readonly string[],
) {
	const fields = fieldsIn(bundle, program, isInner);
	const known = new Set([...fields.values()].flat().map(propertyOf));
	const used = namesInUse(program, [...foreign, ...OF_ENGINE], (key) => known.has(key));
	const titleOf = (node: Node) =>
		node.type === "FunctionDeclaration"
			? Object.keys(getBindingIdentifiers(node, false, true))
			: classesOf(node).map(([name]) => name);
	const titles = program.body
		.flatMap(titleOf)
		.filter((name) => /^[a-z]\w*$/i.test(name) && !used.has(name) && !fields.has(name) && !unseen.includes(name));
	const free = [...fields].filter(([name]) => !used.has(name)).slice(0, titles.length);
	return {
		names: new Map(free.map(([name], at) => [name, titles[at]])),
		edits: free.flatMap(([name, uses], at) => uses.map((use) => renaming(use, name, titles[at]))),
	};
}
