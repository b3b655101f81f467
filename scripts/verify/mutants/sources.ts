/** The source files as syntax trees. Finds a function, class or constant by its name, in whichever file it is. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "@babel/parser";
import { getBindingIdentifiers, type Node, type Program, type Statement } from "@babel/types";
import { ROOT } from "./mutant.ts";

/** A declaration and its position. */
export interface Place {
	/** `startElection`, `Progress.sent`. */
	readonly name: string;
	readonly source: Source;
	readonly node: Node;
}

/** One file, parsed when it is first used. */
export class Source {
	/** Path from the repository's root. */
	readonly path: string;
	readonly text: string;
	private parsed: Program | undefined;
	private values: ReadonlySet<string> | undefined;

	constructor(path: string, text: string) {
		this.path = path;
		this.text = text;
	}

	private get program(): Program {
		this.parsed ??= parse(this.text, { sourceType: "module", plugins: ["typescript"], attachComment: false }).program;
		return this.parsed;
	}

	/** Names that are visible in the whole file, including imported ones, without types. */
	get names(): ReadonlySet<string> {
		this.values ??= new Set(this.program.body.flatMap(namesOf));
		return this.values;
	}

	exports(name: string): boolean {
		return this.program.body.some((one) => one.type === "ExportNamedDeclaration" && namesOf(one).includes(name));
	}

	/** Functions, classes and constants, and members of classes. */
	places(): Place[] {
		const found: Place[] = [];
		const add = (name: string, node: Node) => found.push({ name, source: this, node });
		for (const statement of this.program.body) {
			const node = declared(statement);
			if (node.type === "FunctionDeclaration" && node.id != null) add(node.id.name, node);
			if (node.type === "VariableDeclaration")
				for (const one of node.declarations) if (one.id.type === "Identifier") add(one.id.name, one);
			if (node.type !== "ClassDeclaration" || node.id == null) continue;
			add(node.id.name, node);
			for (const member of node.body.body)
				if ("key" in member && member.key.type === "Identifier") add(`${node.id.name}.${member.key.name}`, member);
		}
		return found;
	}
}

/** The declaration in an export statement, or the statement itself. */
function declared(statement: Statement): Node {
	return statement.type === "ExportNamedDeclaration" ? (statement.declaration ?? statement) : statement;
}

function namesOf(statement: Statement): string[] {
	if (statement.type !== "ImportDeclaration")
		return Object.keys(getBindingIdentifiers(declared(statement), false, true));
	if (statement.importKind === "type") return [];
	const values = statement.specifiers.filter((one) => one.type !== "ImportSpecifier" || one.importKind !== "type");
	return values.map(({ local }) => local.name);
}

export class Sources {
	readonly files: readonly Source[];
	private known: ReadonlySet<string> | undefined;

	constructor(files: readonly Source[]) {
		this.files = files;
	}

	/**
	 * @param name `startElection`, `Progress.sent`, `raft/Log.append`
	 * @returns all declarations with this name
	 */
	places(name: string): Place[] {
		const folders = name.split("/");
		const wanted = folders.pop() ?? "";
		const [first] = wanted.split(".");
		return this.files
			.filter(({ path, text }) => text.includes(first) && folders.every((folder) => path.includes(`/${folder}/`)))
			.flatMap((source) => source.places())
			.filter((place) => place.name === wanted);
	}

	/** @returns the file that exports a name; if there are several, the one nearest to `path` */
	exporter(name: string, path: string): Source | undefined {
		const own = folderOf(path);
		const distance = (source: Source) => {
			const folders = folderOf(source.path);
			const shared = folders.filter((folder, i) => folder === own[i]).length;
			return folders.length + own.length - 2 * shared;
		};
		const found = this.files.filter((source) => source.text.includes(name) && source.exports(name));
		return found.sort((a, b) => distance(a) - distance(b))[0];
	}

	/** Every word that occurs in the sources. */
	get words(): ReadonlySet<string> {
		this.known ??= new Set(this.files.flatMap(({ text }) => text.match(/\w+/g) ?? []));
		return this.known;
	}
}

function folderOf(path: string): string[] {
	return path.split("/").slice(0, -1);
}

/** @param folders paths from the repository's root */
export function readSources(...folders: string[]): Sources {
	const paths = folders.flatMap((folder) =>
		readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" }).map((name) => `${folder}/${name}`),
	);
	const files = paths.filter((path) => path.endsWith(".ts")).sort();
	return new Sources(files.map((path) => new Source(path, readFileSync(join(ROOT, path), "utf8"))));
}
