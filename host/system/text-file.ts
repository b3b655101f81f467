/** Reads text files as editors and shells save them. */
import { isUtf8 } from "node:buffer";
import { readFileSync } from "node:fs";
import type { Warn } from "../../platform/node/drivers/names";
import { readLimited } from "../../platform/node/files/limited-file";
import { Refusal } from "../../platform/node/refusal";

/** For manifests, and for what Balsa notes of a cluster or a build. */
export const JSON_BYTES_MAX = 1024 * 1024;

/** @returns the encoding that the byte order mark names; undefined without one. PowerShell saves UTF-16 */
export function markedEncoding([first, second, third]: Uint8Array): string | undefined {
	if (first === 0xff && second === 0xfe) return "utf-16le";
	if (first === 0xfe && second === 0xff) return "utf-16be";
	return first === 0xef && second === 0xbb && third === 0xbf ? "utf-8" : undefined;
}

/** @returns the text without its byte order mark */
export function decoded(bytes: Uint8Array): string {
	return new TextDecoder(markedEncoding(bytes)).decode(bytes);
}

/** As `decoded`, but also for Windows-1252. @throws Error if the encoding is unclear */
export function savedText(bytes: Buffer, warn: Warn): string {
	if (markedEncoding(bytes)?.startsWith("utf-16")) return decoded(bytes);
	if (bytes.includes(0)) throw new Error("it seems to be UTF-16 without a byte order mark; save it as UTF-8");
	if (isUtf8(bytes)) return decoded(bytes);
	warn("it is not UTF-8, so it is read as Windows-1252. If a name or a unit looks wrong, save it as UTF-8");
	// Without `stream`, some versions of Node.js decode Latin-1 instead, which has no "€".
	return new TextDecoder("windows-1252").decode(bytes, { stream: true }).replace(/^ï»¿/, "");
}

/** Reads a JSON file that a program imports, alike for tests, emulated boards and chips. @throws Refusal BAD_PROGRAM */
export function readJsonModule(path: string, warn?: Warn): string {
	try {
		return savedText(readFileSync(path), (text) => warn?.(`${path}: ${text}`));
	} catch (error) {
		throw new Refusal("BAD_PROGRAM", `${path}: ${(error as Error).message}`);
	}
}

/**
 * @param kind what the file should be, such as "a manifest"
 * @throws Refusal TOO_LARGE; Error of the system
 */
export function readText(path: string, kind: string, bytesMax = JSON_BYTES_MAX): string {
	return decoded(readLimited(path, bytesMax, kind));
}

/** As `readText`. The caller checks the shape. @returns undefined if the file is missing, and null if it is not JSON */
export function readJson<Content>(path: string, kind: string): Content | null | undefined {
	try {
		return JSON.parse(readText(path, kind));
	} catch (error) {
		if (error instanceof SyntaxError) return null;
		if (["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "")) return undefined;
		throw error;
	}
}
