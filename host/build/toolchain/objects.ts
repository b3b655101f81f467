/** Compiles C. Each object is stored under the hash of all its inputs. */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, statSync } from "node:fs";
import { availableParallelism } from "node:os";
import { basename, join } from "node:path";
import { BUILD, ROOT } from "../../paths.ts";
import { must } from "../../system/process.ts";

export interface Source {
	path: string;
	flags: readonly string[];
	/** Headers, or folders of headers, that the sources may include: a change rebuilds the objects. */
	includes: readonly string[];
}

export interface Compilation {
	/** Name of the work in progress messages, for example "the engine for the board". */
	title: string;
	compiler: string;
	sources: readonly Source[];
	report: (line: string) => void;
}

function headersBelow(folder: string): string[] {
	const files: string[] = [];
	for (const entry of readdirSync(folder, { withFileTypes: true })) {
		const path = join(folder, entry.name);
		if (entry.isDirectory()) files.push(...headersBelow(path));
		else if (entry.name.endsWith(".h")) files.push(path);
	}
	return files.sort();
}

/** A hash leaves out where Balsa lies, so that its objects stay valid in another folder. */
function withoutFolders(text: string): string {
	return text.replaceAll(`${BUILD}/`, "build/").replaceAll(`${ROOT}/`, "");
}

const hashes = new Map<string, string>();

/** Hash of a header, or of all headers below a folder. It is computed once a run, because a build changes no header. */
function hashHeaders(path: string): string {
	let digest = hashes.get(path);
	if (digest === undefined) {
		const hash = createHash("sha256");
		for (const file of statSync(path).isFile() ? [path] : headersBelow(path))
			hash.update(withoutFolders(file)).update(readFileSync(file));
		digest = hash.digest("hex");
		hashes.set(path, digest);
	}
	return digest;
}

const versions = new Map<string, Promise<string>>();

function versionOf(compiler: string): Promise<string> {
	let version = versions.get(compiler);
	if (version === undefined) {
		version = must(compiler, ["--version"]);
		versions.set(compiler, version);
	}
	return version;
}

/** @returns the objects' paths, in the order of the sources */
export async function compileObjects(work: Compilation): Promise<string[]> {
	const folder = join(BUILD, "objects");
	mkdirSync(folder, { recursive: true });
	const version = await versionOf(work.compiler);
	const objects = work.sources.map(({ path, flags, includes }) => {
		const line = withoutFolders([path, ...flags].join("\0"));
		const hash = createHash("sha256").update(version).update(line).update(readFileSync(path));
		for (const include of includes) hash.update(hashHeaders(include));
		return join(folder, `${basename(path).replace(/\.[^.]*$/, "")}-${hash.digest("hex").slice(0, 20)}.o`);
	});
	const missing = objects.flatMap((object, index) => (existsSync(object) ? [] : [index]));
	let next = 0;
	let done = 0;
	const worker = async () => {
		while (next < missing.length) {
			const index = missing[next++];
			const { path, flags } = work.sources[index];
			const temporary = `${objects[index]}.${process.pid}.tmp`;
			await must(work.compiler, [...flags, "-c", path, "-o", temporary]);
			renameSync(temporary, objects[index]);
			done += 1;
			if (done % 16 === 0 || done === missing.length)
				work.report(`compiled ${work.title}: ${done} of ${missing.length} files`);
		}
	};
	await Promise.all(Array.from({ length: availableParallelism() }, worker));
	return objects;
}

/**
 * Links a program of this machine, and keeps it under the hash of its objects' names, which are hashes too. Times do not
 * tell whether a program is stale: after a change is taken back, the objects are older than the program.
 * @returns the program's path
 */
export async function linkTool(
	name: string,
	compiler: string,
	objects: readonly string[],
	options: readonly string[] = ["-lm", "-lpthread"],
): Promise<string> {
	const folder = join(BUILD, "tools");
	const hash = createHash("sha256").update(objects.map((object) => basename(object)).join("\0"));
	const path = join(folder, `${name}-${hash.digest("hex").slice(0, 20)}`);
	if (existsSync(path)) return path;
	mkdirSync(folder, { recursive: true });
	const temporary = `${path}.${process.pid}.tmp`;
	await must(compiler, [...objects, "-o", temporary, ...options]);
	renameSync(temporary, path);
	return path;
}
