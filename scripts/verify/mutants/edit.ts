/** Applies the edits of mutants to the sources. The core itself knows nothing of them. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { getBindingIdentifiers, type Node } from "@babel/types";
import { explainFind, explainName, explainNames } from "./drift.ts";
import {
	type Fragment,
	isProperty,
	localsOf,
	type Match,
	type Names,
	parseExpression,
	parseStatements,
	search,
	walk,
} from "./fragment.ts";
import { type Edit, type Mutant, MutantDrift, ROOT, type TextEdit } from "./mutant.ts";
import { type Place, readSources, type Sources } from "./sources.ts";

const CORE = readSources("core");

/** Text that replaces the source between two offsets. */
interface Splice {
	readonly from: number;
	readonly to: number;
	readonly text: string;
}

/**
 * @returns the new text of each file that the mutant changes, by its path from the repository's root
 * @throws {MutantDrift} if an edit does not fit the source
 */
export function mutate({ id, edits }: Mutant, sources = CORE): Map<string, string> {
	try {
		if ("path" in edits) return replaceText(edits);
		if (edits.length === 0) throw new MutantDrift("there is no edit");
		return applyEdits(edits, sources);
	} catch (error) {
		if (error instanceof MutantDrift) throw new MutantDrift(`mutant ${id}: ${error.message}`);
		throw error;
	}
}

function replaceText({ from, path, to }: TextEdit): Map<string, string> {
	const parts = readFileSync(join(ROOT, path), "utf8").split(from);
	if (parts.length !== 2) throw new MutantDrift(`${path} has this text ${parts.length - 1} times:\n\t${from}`);
	return new Map([[path, parts.join(to)]]);
}

/** @throws {MutantDrift} if an edit does not fit the source */
export function applyEdits(edits: readonly Edit[], sources: Sources): Map<string, string> {
	const changes = new Map<Place["source"], Splice[]>();
	for (const edit of edits) {
		const [name, ...parameters] = edit.in.split(/[(), ]+/).filter((word) => word !== "");
		const find = parseFind(edit);
		const places = sources.places(name);
		if (places.length !== 1) throw new MutantDrift(explainName(name, places, find, sources));
		const [place] = places;
		const matches = search(find, place.node, parametersOf(place.node, parameters), place.source.names);
		if (matches.length !== 1) throw new MutantDrift(explainFind(place, matches, find, sources));
		const splices = changes.get(place.source) ?? [];
		changes.set(place.source, splices);
		splices.push(...replacement(edit, find.isExpression, matches[0], place, sources));
	}
	return new Map(Array.from(changes, ([{ path, text }, splices]) => [path, splice(text, splices)]));
}

function splice(text: string, splices: readonly Splice[]): string {
	let result = text;
	let end = Infinity;
	for (const { from, to, text: code } of [...splices].sort((a, b) => b.from - a.from)) {
		if (to > end) throw new MutantDrift("two edits change the same code: make them one");
		result = result.slice(0, from) + code + result.slice(to);
		end = from;
	}
	return result;
}

/** @param own the edit's names for the parameters of a function, in order */
function parametersOf(node: Node, own: readonly string[]): Names {
	const parameters = "params" in node ? (node.params as Node[]) : [];
	const names = parameters.map((parameter) => Object.keys(getBindingIdentifiers(parameter))[0]);
	return new Map(own.slice(0, names.length).map((name, i) => [name, names[i]]));
}

function parseFind({ find, replace }: Edit): Fragment {
	if (find.trim() === "" || find === replace) throw new MutantDrift(`it changes nothing: ${find}`);
	try {
		return parseExpression(find);
	} catch {
		return parseAs(parseStatements, find, "`find` is neither an expression nor statements");
	}
}

function parseAs(parse: (text: string) => Fragment, text: string, complaint: string): Fragment {
	try {
		return parse(text);
	} catch (error) {
		throw new MutantDrift(`${complaint}: ${(error as SyntaxError).message}\n\t${text}`);
	}
}

/** The new code, with the source's names for variables, and with the imports that it needs. */
function replacement(edit: Edit, isExpression: boolean, match: Match, place: Place, sources: Sources): Splice[] {
	const { source, node } = place;
	const fragment = isExpression
		? parseAs(
				parseExpression,
				edit.replace,
				"`replace` is no expression, as `find` is; a statement ends with a semicolon",
			)
		: parseAs(parseStatements, edit.replace, "`replace` is no statements, as `find` is");
	const gone = explainNames(fragment, sources);
	if (gone.length > 0) throw new MutantDrift(`${gone.join("\n")}\n\t${edit.replace}`);
	const locals = localsOf(node);
	const own = new Set(fragment.nodes.flatMap((root) => [...localsOf(root)]));
	const renamed: Splice[] = [];
	const imports = new Map<string, string>();
	for (const { name, from, isShort } of variablesOf(fragment)) {
		const there = match.names.get(name);
		if (there !== undefined) {
			renamed.push({ from, to: from + name.length, text: isShort ? `${name}: ${there}` : there });
		} else if (locals.has(name) && !own.has(name)) {
			throw new MutantDrift(
				`\`${name}\` is a variable of ${edit.in}. It may get another name, so \`find\` must have it too; or write the parameters after the function's name.`,
			);
		} else if (!own.has(name) && !source.names.has(name) && !(name in globalThis)) {
			const exporter = sources.exporter(name, source.path);
			if (exporter === undefined) throw new MutantDrift(`\`replace\` uses ${name}, which no file exports`);
			imports.set(name, `import { ${name} } from ${JSON.stringify(join(ROOT, exporter.path))};\n`);
		}
	}
	const code = splice(edit.replace, renamed);
	const text = isExpression ? `(${code})` : match.isListed ? code : `{ ${code} }`;
	const change = { from: match.nodes[0].start ?? 0, to: match.nodes.at(-1)?.end ?? 0, text };
	return [change, { from: 0, to: 0, text: [...imports.values()].join("") }];
}

function variablesOf({ nodes, offset }: Fragment) {
	const found: { name: string; from: number; isShort: boolean }[] = [];
	const visit = (node: Node, parent: Node | undefined, key: string) => {
		if (node.type !== "Identifier" || isProperty(parent, key)) return;
		const isShort = parent?.type === "ObjectProperty" && parent.shorthand;
		found.push({ name: node.name, from: (node.start ?? 0) - offset, isShort });
	};
	for (const root of nodes) walk(root, visit);
	return found;
}
