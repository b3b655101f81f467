/** Applies our corrections to copies of the engine's sources. The vendored files stay as they came. */
import { hash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { BUILD, XS } from "../../paths.ts";
import { MENDS, type Mend } from "./mends.ts";

/** @throws Error unless the function has the text exactly once */
export function mend(source: string, { inFunction, text, becomes }: Mend): string {
	const definition = new RegExp(`^\\w[^\\n;(]*\\b${inFunction}\\([^;{]*\\{.*?^\\}`, "ms");
	const body = definition.exec(source)?.[0] ?? "";
	const place = new RegExp(typeof text === "string" ? RegExp.escape(text) : text, "gs");
	if (body.match(place)?.length !== 1)
		throw new Error(`a correction of XS no longer applies: ${inFunction} must have "${text}" exactly once`);
	return source.replace(definition, () => body.replace(place, becomes));
}

/**
 * @param name of a C file of the engine, without its suffix
 * @returns the file to compile. A corrected one lies in a folder that is named after its content
 */
export function engineFile(name: string): string {
	const original = join(XS, "sources", `${name}.c`);
	const mends = MENDS[name];
	if (mends === undefined) return original;
	const source = mends.reduce(mend, readFileSync(original, "utf8"));
	const path = join(BUILD, "mended", hash("sha256", source).slice(0, 20), `${name}.c`);
	if (existsSync(path)) return path;
	mkdirSync(dirname(path), { recursive: true });
	writeFileSync(`${path}.${process.pid}.tmp`, source);
	renameSync(`${path}.${process.pid}.tmp`, path);
	return path;
}
