/** Tells whether two source files say the same. */
import { readFileSync } from "node:fs";

const IMPORTS = /^import [^;"]*"[^"]*";$/gm;
const COMMENTS = /^\t*(\/\/.*|\/\*(?:(?!\*\/)[\s\S])*\*\/)$/gm;

/** @returns the text of a file without its imports, its empty lines, and the comments that have lines of their own */
export function codeOf(path: string): string {
	const text = readFileSync(path, "utf8").replaceAll("\r", "");
	return text.replace(IMPORTS, "").replace(COMMENTS, "").replace(/^\n/gm, "");
}
