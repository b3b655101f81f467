/** The files of the page. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { buildSite, SITE_FOLDER } from "../../build/site-files.ts";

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

export function pageFiles(): Files {
	buildSite();
	return new Map(
		Object.entries(TYPES).map(([name, type]) => [name, { type, bytes: readFileSync(join(SITE_FOLDER, name)) }]),
	);
}

export function compressedBytes(files: Files): number {
	return [...files.values()].reduce((sum, { bytes }) => sum + gzipSync(bytes).length, 0);
}
