/** Explains why an edit does not fit the source, and what to do about it. */
import type { Node } from "@babel/types";
import { type Fragment, isProperty, type Match, search, walk } from "./fragment.ts";
import type { Place, Sources } from "./sources.ts";

/** @param places declarations with that name, none or several */
export function explainName(name: string, places: readonly Place[], find: Fragment, sources: Sources): string {
	if (places.length > 0)
		return `${name} is in ${places.map(pathOf).join(" and ")}. Write the folder before the name, as in raft/Log.append.`;
	const text = `No function, class or constant is called ${name}.`;
	const renamed = sources.files
		.flatMap((source) => source.places())
		.filter(
			({ node, source }) => node.type !== "ClassDeclaration" && search(find, node, new Map(), source.names).length > 0,
		);
	if (renamed.length !== 1) return `${text} If it was renamed, replace the old name in scripts/verify/mutants.`;
	return `${text} The code to change is in ${renamed[0].name} (${pathOf(renamed[0])}).`;
}

/** @param matches matches of the fragment in that place, none or several */
export function explainFind(place: Place, matches: readonly Match[], find: Fragment, sources: Sources): string {
	const where = `${place.name} (${pathOf(place)})`;
	if (matches.length > 1) {
		const lines = matches.map(({ nodes }) => lineOf(nodes[0])).join(", ");
		return `${where} has this ${matches.length} times, in lines ${lines}. Let \`find\` say more.\n\t${find.text}`;
	}
	const text = [`${where} has nothing like this:`, `\t${find.text}`];
	const nearest = nearestTo(find, place);
	if (nearest !== undefined) text.push(`The nearest is in line ${lineOf(nearest)}:`, `\t${textOf(nearest, place)}`);
	text.push(...explainNames(find, sources));
	return text.join("\n");
}

/** @returns one line for each name in the fragment that the sources no longer have, except for variables */
export function explainNames(fragment: Fragment, { words }: Sources): string[] {
	const gone = [...fixedNames(fragment)].filter((name) => !words.has(name));
	return gone.map(
		(name) => `The sources do not have the name ${name}. If it was renamed, replace it in scripts/verify/mutants too.`,
	);
}

function pathOf({ node, source }: Place): string {
	return `${source.path}:${lineOf(node)}`;
}

function textOf(node: Node, { source }: Place): string {
	return source.text.slice(node.start ?? 0, node.end ?? 0);
}

function lineOf(node: Node): number {
	return node.loc?.start.line ?? 0;
}

/** Names that a fragment shares with the source: all names except those of variables. */
function fixedNames({ nodes }: Fragment): Set<string> {
	const names = new Set<string>();
	for (const root of nodes)
		walk(root, (node, parent, key) => {
			const isFixed = isProperty(parent, key) || key === "callee";
			if (node.type === "Identifier" && (isFixed || /^[A-Z]/.test(node.name))) names.add(node.name);
		});
	return names;
}

/** @returns the node of the same kind that shares the most words with the fragment */
function nearestTo({ nodes, text }: Fragment, place: Place): Node | undefined {
	const wanted = wordsOf(text);
	let best = 0;
	let nearest: Node | undefined;
	walk(place.node, (node) => {
		if (node.type !== nodes[0]?.type) return;
		const words = wordsOf(textOf(node, place));
		const shared = [...words].filter((word) => wanted.has(word)).length;
		const likeness = shared / (words.size + wanted.size - shared);
		if (likeness <= best) return;
		best = likeness;
		nearest = node;
	});
	return nearest;
}

function wordsOf(text: string): Set<string> {
	return new Set(text.match(/\w+/g));
}
