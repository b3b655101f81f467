/** The API reference: every export of each entry in the `exports` of package.json, and of the public modules for Moddable. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../../host/paths.ts";
import { partsOf, type Tag } from "./docstring.ts";
import { anchorOf, code, page, prose, sentence, table } from "./markdown.ts";
import { basesOf, isInternal, type Member, membersOf, signatureOf, signaturesOf } from "./members.ts";
import { publicModules } from "./public-modules.ts";
import { type Declaration, exportsOf, lookUp, moduleAt, type Source, sourceOf, summaryOf } from "./source.ts";

/** The entries that a program for boards uses. They share api.md, and each other entry has a page of its own. */
const MAIN_ENTRIES = ["balsa", "balsa/alerts", "balsa/machine", "balsa/page", "balsa/recipes", "balsa/testing"];
/** The name under which programs import the default export of `balsa`. */
const DEFAULT_NAME = "Cluster";
const MODDABLE_PAGE = "api-moddable.md";
const MODDABLE_NOTE =
	"Firmware that includes `manifest-library.json` imports these modules by their paths, as " +
	"[Balsa in your own application](../esp32.md#balsa-in-your-own-application) explains. `core/replica/lsm/replica` needs " +
	"`manifest-lsm.json`. All other modules are internal, and may change with each release. " +
	"Most programs need none of these modules, and use [the module `balsa`](api.md#balsa) instead.";

export interface Entry {
	/** As a program imports it, for example "balsa/testing". */
	readonly name: string;
	readonly file: string;
	readonly source: Source;
	readonly exports: ReadonlyMap<string, Declaration>;
}

/** @returns the entries of the package, the main ones first */
function packageEntries(): Entry[] {
	const targets = Object.entries(JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")).exports);
	const all = targets.map(([subpath, target]) => {
		const name = `balsa${subpath.slice(1)}`;
		const source = sourceOf(`${/host\/exports\/[\w-]+/.exec(JSON.stringify(target))?.[0]}.ts`);
		const file = MAIN_ENTRIES.includes(name) ? "api.md" : `api-${subpath.slice(2)}.md`;
		return { name, file, source, exports: exportsOf(source) };
	});
	return [...all.filter(({ file }) => file === "api.md"), ...all.filter(({ file }) => file !== "api.md")];
}

function moddableEntries(): Entry[] {
	const modules = Object.entries(publicModules()).sort(([one], [other]) => one.localeCompare(other, "en"));
	return modules.map(([name, names]) => {
		const source = moduleAt(name)!;
		const exports = [...exportsOf(source)].filter(([each]) => names.length === 0 || names.includes(each));
		return { name, file: MODDABLE_PAGE, source, exports: new Map(exports) };
	});
}

export function entries(): Entry[] {
	return [...packageEntries(), ...moddableEntries()];
}

function linkTo(name: string, file: string): string {
	return `[\`${name}\`](${file}#${anchorOf(name)})`;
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
	// Without a description, what a function returns says what it does.
	const purpose = description === "" ? tags.find(({ name }) => name === "returns") : undefined;
	if (purpose !== undefined) paragraphs.push(sentence(tagText(purpose)));
	const notes = tags.filter((tag) => tag.name !== "example" && tag !== purpose).map((tag) => `- ${tagText(tag)}`);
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

/** @returns the page that describes a base, either itself or as a subclass that is exported under the base's name */
function pageOfBase(base: Declaration, heir: Declaration, all: readonly Entry[]): string | undefined {
	return all.find(({ exports }) => {
		const exported = exports.get(base.name === DEFAULT_NAME ? "default" : base.name);
		return exported && exported !== heir && (exported === base || basesOf(exported)[0]?.base === base);
	})?.file;
}

/** Members that come from a base with a section of its own are only named, with a link to that section. */
function declarationBlocks(name: string, declaration: Declaration, all: readonly Entry[]): string[] {
	const { nodes, source } = declaration;
	const bases = basesOf(declaration).map(({ base }) => ({ base, file: pageOfBase(base, declaration, all) }));
	const members = membersOf(declaration);
	const inherited = bases.flatMap(({ base, file }) => {
		const theirs = members.filter((member) => membersOf(base).some(({ node }) => node === member.node));
		return file === undefined || theirs.length === 0 ? [] : [{ link: linkTo(base.name, file), theirs }];
	});
	// Without a docstring, a base or the comment at the top of the class's file describes it.
	const ofBase = inherited.length === 0 ? bases[0]?.base.docstring : undefined;
	const isClass = rankOf(declaration) === 0;
	const isOwnModule = all.find(({ exports }) => [...exports.values()].includes(declaration))?.source === source;
	const own = members.filter((member) => !inherited.some(({ theirs }) => theirs.includes(member)));
	return [
		`### \`${name}\``,
		code("ts", signaturesOf(source, nodes).join("\n")),
		...blocksOf(declaration.docstring || ofBase || (isClass && !isOwnModule ? summaryOf(source) : "")),
		...inherited.map(
			({ link, theirs }) => `Inherited from ${link}: ${theirs.map((each) => `\`${each.name}\``).join(", ")}.`,
		),
		...memberBlocks(name, own),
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
		const link = linkTo(home.name, home.file);
		return home === entry || names.length === 0
			? []
			: [`These exports are the same as in ${link}: ${names.join(", ")}.`];
	});
	const used = new Set(described.flatMap(({ declaration }) => typesUsedBy(declaration)));
	const unexported = [...used].filter((declaration) => homeOf(declaration) === undefined);
	return [
		`## \`${entry.name}\``,
		...blocksOf(summaryOf(entry.source)),
		described.map(({ name }) => `[\`${name}\`](#${anchorOf(name)})`).join(", "),
		...shared,
		...described.flatMap(({ declaration, name }) => declarationBlocks(name, declaration, all)),
		...(constants.length === 0 ? [] : [`### Constants of \`${entry.name}\``, table(["Name", "Meaning"], constants)]),
		...unexported.flatMap((declaration) => {
			const [heading, ...blocks] = declarationBlocks(declaration.name, declaration, all);
			return [heading, "The signatures above use this type, but the module does not export its name.", ...blocks];
		}),
	].map((block) => withExportedNames(block, named));
}

function indexOf(listed: readonly Entry[], ...more: string[][]): string {
	const purposeOf = (entry: Entry) =>
		prose((summaryOf(entry.source) || [...entry.exports.values()][0].docstring).trim().split(/\n{2,}|(?<=\.)\s/)[0]);
	return table(
		["Module", "Purpose"],
		[...listed.map((entry) => [linkTo(entry.name, entry.file), purposeOf(entry)]), ...more],
	);
}

/** @returns the text of each page, by its file name */
export function apiPages(): Map<string, string> {
	const all = entries();
	const on = (name: string) => all.filter(({ file }) => file === name);
	const blocksOn = (name: string) => on(name).flatMap((entry) => entryBlocks(entry, all));
	const ofPackage = all.filter(({ file }) => file !== MODDABLE_PAGE);
	const index = indexOf(ofPackage, [
		`[Modules for Moddable](${MODDABLE_PAGE})`,
		"The node and its drivers, for firmware of your own.",
	]);
	const back = "[The API reference](api.md) lists all modules.";
	const pages = new Map([["api.md", page("API reference", index, ...blocksOn("api.md"))]]);
	for (const { file, name } of ofPackage)
		if (!pages.has(file)) pages.set(file, page(`API reference: ${name}`, back, ...blocksOn(file)));
	const moddable = [back, MODDABLE_NOTE, indexOf(on(MODDABLE_PAGE)), ...blocksOn(MODDABLE_PAGE)];
	return pages.set(MODDABLE_PAGE, page("API reference: modules for Moddable", ...moddable));
}
