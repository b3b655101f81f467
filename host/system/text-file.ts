/** Reads text files as editors and shells save them. Each has a limit on its size. */
import { readLimited } from "../../platform/node/files/limited-file";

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
