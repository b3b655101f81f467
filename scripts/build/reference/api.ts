/** The API reference: every export of each entry in the `exports` of package.json. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../../host/paths";
import { partsOf, type Tag } from "./docstring";
import { anchorOf, code, page, prose, sentence, table } from "./markdown";
import { basesOf, isInternal, type Member, membersOf, signatureOf, signaturesOf } from "./members";
import { type Declaration, exportsOf, lookUp, type Source, sourceOf } from "./source";

/** The entries that a program for boards uses. They share api.md, and each other entry has a page of its own. */
const MAIN_ENTRIES = ["balsa", "balsa/recipes", "balsa/testing"];
/** The name under which programs import the default export of `balsa`. */
const DEFAULT_NAME = "Cluster";

export interface Entry {
	/** As a program imports it, for example "balsa/testing". */
	readonly name: string;
	readonly file: string;
	readonly source: Source;
	readonly exports: ReadonlyMap<string, Declaration>;
}

/** @returns the entries of the package, the main ones first */
export function entries(): Entry[] {
	const targets = Object.entries(JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")).exports);
	const all = targets.map(([subpath, target]) => {
		const name = `balsa${subpath.slice(1)}`;
		const source = sourceOf(`${/host\/exports\/[\w-]+/.exec(JSON.stringify(target))?.[0]}.ts`);
		const file = MAIN_ENTRIES.includes(name) ? "api.md" : `api-${subpath.slice(2)}.md`;
		return { name, file, source, exports: exportsOf(source) };
	});
	return [...all.filter(({ file }) => file === "api.md"), ...all.filter(({ file }) => file !== "api.md")];
}

function tagText({ name, text }: Tag): string {
	const line = prose(text.replace(/\s+/g, " "));
	if (name === "param") return line.replace(/^(\S+) ?/, "`$1`: ");
	return `${name === "returns" ? "Returns" : "Throws"} ${line}`;
}

/** @returns a docstring as Markdown. An indented paragraph is a drawing, and keeps its layout */
function blocksOf(docstring: string): string[] {
	const { description, tags } = partsOf(docstring);
	const paragraphs = description.split(/\n{2,}/).map((part) => (part.startsWith("  ") ? code("", part) : prose(part)));
	const notes = tags.filter(({ name }) => name !== "example").map((tag) => `- ${tagText(tag)}`);
	const examples = tags.filter(({ name }) => name === "example").map(({ text }) => `Example:\n\n${code("js", text)}`);
	return [...paragraphs, notes.join("\n"), ...examples];
}

function cellOf(docstring: string): string {
	const { description, tags } = partsOf(docstring);
	return [prose(description), ...tags.map((tag) => sentence(tagText(tag)))].join(" ").trim();
}

function inline(signature: string): string {
	return `\`${signature.replace(/\/\*.*?\*\/|`/gs, "")}\``;
}

/** Fields stand in one table. A method, or a field with an example, gets a section. */
function memberBlocks(owner: string, members: readonly Member[]): string[] {
	const hasSection = ({ docstring, isMethod }: Member) => isMethod || /@example|\n\n/.test(docstring);
	const rows = members
		.filter((member) => !hasSection(member))
		.map(({ docstring, signatures }) => [signatures.map(inline).join(", "), cellOf(docstring)]);
	const sections = members
		.filter(hasSection)
		.flatMap(({ docstring, name, signatures }) => [
			name === "constructor" ? `#### \`new ${owner}\`` : `#### \`${owner}.${name}\``,
			code("ts", signatures.join("\n")),
			...blocksOf(docstring),
		]);
	return [table(["Field", "Meaning"], rows), ...sections];
}

function declarationBlocks(name: string, declaration: Declaration): string[] {
	const { nodes, source } = declaration;
	const docstring = declaration.docstring || (basesOf(declaration)[0]?.base.docstring ?? "");
	return [
		`### \`${name}\``,
		code("ts", signaturesOf(source, nodes).join("\n")),
		...blocksOf(docstring),
		...memberBlocks(name, membersOf(declaration)),
	];
}

/** An entry may export a declaration under another name, even that of its base. Readers know only the exported name. */
function withExportedNames(block: string, named: readonly { name: string; declaration: Declaration }[]): string {
	return named
		.filter(({ declaration, name }) => name !== declaration.name)
		.reduce(
			(text, { declaration, name }) =>
				text.replace(new RegExp(`\\b${declaration.name}\\b( extends ${name}\\b)?`, "g"), name),
			block,
		);
}

function isConstant({ nodes }: Declaration): boolean {
	return nodes[0].type === "VariableDeclarator";
}

/** @returns 0 for a class, 1 for a function and 2 for a type, which is their order on a page */
function rankOf({ nodes }: Declaration): number {
	return nodes[0].type === "ClassDeclaration" ? 0 : nodes[0].type.includes("Function") ? 1 : 2;
}

/** @returns the interfaces and type aliases that the signatures of a declaration name */
function typesUsedBy(declaration: Declaration): Declaration[] {
	const { nodes, source } = declaration;
	const own = rankOf(declaration) === 1 ? [{ source, signatures: signaturesOf(source, nodes) }] : [];
	return [...own, ...membersOf(declaration)]
		.flatMap((member) =>
			(member.signatures.join().match(/\b[A-Z]\w+/g) ?? []).map((name) => lookUp(member.source, name)),
		)
		.filter((used): used is Declaration => used !== undefined && !isConstant(used) && rankOf(used) === 2);
}

function summaryOf({ source }: Entry): string {
	return /^\/\*(\*.*?)\*\//s.exec(source.text)?.[1].replace(/^[ \t]*\* ?/gm, "") ?? "";
}

/** An export is described where it first appears, and later entries link to that entry. */
function entryBlocks(entry: Entry, all: readonly Entry[]): string[] {
	const homeOf = (declaration: Declaration) => all.find(({ exports }) => [...exports.values()].includes(declaration));
	const named = Array.from(entry.exports, ([name, declaration]) => ({
		name: name === "default" ? DEFAULT_NAME : name,
		declaration,
	}));
	const own = named.filter(({ declaration }) => homeOf(declaration) === entry && !isInternal(declaration));
	const described = own
		.filter(({ declaration }) => !isConstant(declaration))
		.sort(
			(one, other) => rankOf(one.declaration) - rankOf(other.declaration) || one.name.localeCompare(other.name, "en"),
		);
	const constants = own
		.filter(({ declaration }) => isConstant(declaration))
		.map(({ declaration: { docstring, nodes, source } }) => [inline(signatureOf(source, nodes[0])), cellOf(docstring)]);
	const shared = all.flatMap((home) => {
		const names = named.filter(({ declaration }) => homeOf(declaration) === home).map(({ name }) => `\`${name}\``);
		const link = `[\`${home.name}\`](${home.file}#${anchorOf(home.name)})`;
		return home === entry || names.length === 0
			? []
			: [`These exports are the same as in ${link}: ${names.join(", ")}.`];
	});
	const used = new Set(described.flatMap(({ declaration }) => typesUsedBy(declaration)));
	const unexported = [...used].filter((declaration) => homeOf(declaration) === undefined);
	return [
		`## \`${entry.name}\``,
		...blocksOf(summaryOf(entry)),
		described.map(({ name }) => `[\`${name}\`](#${anchorOf(name)})`).join(", "),
		...shared,
		...described.flatMap(({ declaration, name }) => declarationBlocks(name, declaration)),
		...(constants.length === 0 ? [] : [`### Constants of \`${entry.name}\``, table(["Name", "Meaning"], constants)]),
		...unexported.flatMap((declaration) => {
			const [heading, ...blocks] = declarationBlocks(declaration.name, declaration);
			return [heading, "The signatures above use this type, but the module does not export its name.", ...blocks];
		}),
	].map((block) => withExportedNames(block, named));
}

/** @returns the text of each page, by its file name */
export function apiPages(): Map<string, string> {
	const all = entries();
	const index = all.map((entry) => [
		`[\`${entry.name}\`](${entry.file}#${anchorOf(entry.name)})`,
		prose(
			summaryOf(entry)
				.trim()
				.split(/\n{2,}|(?<=\.)\s/)[0],
		),
	]);
	const main = all.filter(({ file }) => file === "api.md").flatMap((entry) => entryBlocks(entry, all));
	const pages = new Map([["api.md", page("API reference", table(["Module", "Purpose"], index), ...main)]]);
	const back = "[The API reference](api.md) lists all modules of the package.";
	for (const entry of all.filter(({ file }) => file !== "api.md"))
		pages.set(entry.file, page(`API reference: ${entry.name}`, back, ...entryBlocks(entry, all)));
	return pages;
}
