/**
 * Keeps the results of slow steps, so that an edit of a program does not translate Balsa again. Each one is stored under
 * the hash of its inputs and of the code that made it, so it is what a clean build would compute.
 */
import { createHash, hash } from "node:crypto";
import { globSync, mkdirSync, readFileSync, renameSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { BUILD, IS_INSTALLED, ROOT } from "../../paths.ts";

/** A build uses up to three results, of about 5 MB at most. */
export const KEPT_MAX = 24;
/** The code of the steps. An installed package has it only in bundles. */
const MAKERS = IS_INSTALLED ? ["build/balsa/*.cjs"] : ["host/build/**/*.ts", "package-lock.json"];

let makers: string | undefined;

function hashOfMakers(): string {
	// The translator asks Node.js for the names of the built-ins.
	const all = createHash("sha256").update(process.version);
	for (const file of globSync(MAKERS, { cwd: ROOT }).sort()) all.update(file).update(readFileSync(join(ROOT, file)));
	return all.digest("hex");
}

export function hashOf(inputs: unknown): string {
	return hash("sha256", JSON.stringify(inputs));
}

function read(path: string): unknown {
	try {
		const now = new Date();
		utimesSync(path, now, now);
		return JSON.parse(readFileSync(path, "utf8"));
	} catch {
		// It was never made, another build has just dropped it, or a power cut has torn it.
		return undefined;
	}
}

/** Also drops the files that were used longest ago, such as those of an interrupted build. */
function write(path: string, result: object): void {
	const folder = dirname(path);
	try {
		mkdirSync(folder, { recursive: true });
		writeFileSync(`${path}.${process.pid}`, JSON.stringify(result));
		renameSync(`${path}.${process.pid}`, path);
		const files = globSync("*", { cwd: folder }).map((name) => join(folder, name));
		const usedMs = new Map(files.map((file) => [file, statSync(file).mtimeMs]));
		files.sort((one, other) => (usedMs.get(other) as number) - (usedMs.get(one) as number));
		for (const file of files.slice(KEPT_MAX)) rmSync(file, { force: true });
	} catch {
		// A build for a chip needs no cache folder, and a container's user may have none.
	}
}

/**
 * @param inputs all that decides the result, besides Balsa's own build code
 * @param make returns data that JSON can hold
 */
export async function kept<T extends object>(
	inputs: unknown,
	make: () => T | Promise<T>,
	folder = join(BUILD, "kept"),
): Promise<T> {
	makers ??= hashOfMakers();
	const path = join(folder, hashOf([makers, inputs]));
	const found = read(path);
	if (found !== undefined) return found as T;
	const result = await make();
	write(path, result);
	return result;
}
