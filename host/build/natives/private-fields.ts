/**
 * XS keeps each distinct name in flash. So a private field whose name only its own class uses is named after its position
 * in the object, which no other field of that object has.
 */
import { isIdentifier, type Node, traverseFast } from "@babel/types";
import type { Bundle } from "../toolchain/bundle.ts";
import { propertyOf } from "../toolchain/names.ts";
import { namesInUse, ownKeyOf, privacyIn } from "../toolchain/private.ts";
import type { Edit } from "../toolchain/source.ts";
import type { Declarations } from "./declarations.ts";

/**
 * @param foreign the names that other modules may use
 * @returns the new names by the old ones, and the edits that give them to the bundle
 */
export function numberFields(bundle: Bundle, { classes, program }: Declarations, foreign: Iterable<string>) {
	const isPrivate = privacyIn(bundle);
	const found = new Map<string, { text: string; keys: Node[] }>();
	for (const { fields, node } of classes) {
		const own = new Map<string, Node[]>();
		for (const member of node.body.body) {
			const key = propertyOf(member);
			if (member.type === "ClassProperty" && isIdentifier(key) && isPrivate(member)) own.set(key.name, [key]);
		}
		traverseFast(node, (inner) => {
			const key = ownKeyOf(inner);
			if (isIdentifier(key)) own.get(key.name)?.push(key);
		});
		// If two classes have the name, the keys of the first then count as another use.
		for (const [name, keys] of own) found.set(name, { text: `_field${fields.indexOf(name)}`, keys });
	}
	const known = new Set([...found.values()].flatMap(({ keys }) => keys));
	const used = namesInUse(program, foreign, (key) => known.has(key));
	const free = [...found].filter(([name]) => !used.has(name));
	return {
		names: new Map(free.map(([name, { text }]) => [name, text])),
		edits: free.flatMap(([, { keys, text }]) => keys.map(({ end, start }) => ({ start, end, text }) as Edit)),
	};
}
