/** The files of the page. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";

const ROOT = join(import.meta.dirname, "../../..");
export const SITE_FOLDER = join(ROOT, "build", "site");

const TYPES = {
	"index.html": "text/html",
	"main.js": "text/javascript",
	"worker.js": "text/javascript",
	"style.css": "text/css",
	"overview.html": "text/html",
	"overview.js": "text/javascript",
	"overview.css": "text/css",
	"licences.txt": "text/plain",
};

/** By name. */
export type Files = ReadonlyMap<string, { readonly type: string; readonly bytes: Buffer }>;

/** Builds the page. An installed package has it ready, without its sources. */
export function pageFiles(): Files {
	const builder = join(ROOT, "host/build/site.mjs");
	if (existsSync(builder)) execFileSync(process.execPath, [builder]);
	return new Map(
		Object.entries(TYPES).map(([name, type]) => [name, { type, bytes: readFileSync(join(SITE_FOLDER, name)) }]),
	);
}

export function compressedBytes(files: Files): number {
	return [...files.values()].reduce((sum, { bytes }) => sum + gzipSync(bytes).length, 0);
}
