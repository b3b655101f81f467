/** Reads whole files of text, each kind with its limit (docs/troubleshooting.md#files-and-their-limits). */
import { readLimited } from "../../platform/node/files/limited-file.ts";
import { utf8Text } from "../../platform/node/files/utf8.ts";

/** For manifests, and for what Balsa notes of a cluster or a build. */
export const JSON_BYTES_MAX = 1024 * 1024;
/** More than a whole firmware may have. */
const MODULE_BYTES_MAX = 8 * 1024 * 1024;

/**
 * @param kind what the file should be, such as "a manifest"
 * @throws Refusal TOO_LARGE, NOT_UTF8; Error of the system
 */
export function readText(path: string, kind: string, bytesMax = JSON_BYTES_MAX): string {
	return utf8Text(readLimited(path, bytesMax, kind), path);
}

/** Reads a program's source or JSON, alike for tests, emulated boards and chips. @throws as `readText` */
export function readModule(path: string): string {
	return readText(path, "a module of a program", MODULE_BYTES_MAX);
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
