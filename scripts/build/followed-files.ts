/**
 * A stand-in or an example is right only while the SDK's files that it follows stay the same. followed-files.json has a
 * hash of each, without comments and white space.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { codeIn, hashOf } from "../../host/build/moddable/fingerprint.mjs";
import { ROOT } from "../../host/paths.ts";

/** By file of Balsa, and then by file of the SDK. */
type Hashes = Record<string, Record<string, string>>;

const LIST = join(ROOT, "scripts/build/followed-files.json");

const hashesIn = (list: string): Hashes => JSON.parse(readFileSync(list, "utf8"));
const hashAt = (sdk: string, file: string): string => hashOf(codeIn(join(sdk, file)));

/** @returns a line for each followed file that the SDK has changed or moved */
export function findChanged(sdk: string, list = LIST): string[] {
	return Object.entries(hashesIn(list)).flatMap(([follower, files]) =>
		Object.keys(files)
			.filter((file) => files[file] !== hashAt(sdk, file))
			.map((file) => `the SDK's ${file} has changed: let ${follower} follow it, and run this with --write-hashes`),
	);
}

/** @throws Error if the SDK lacks a file of the list */
export function writeHashes(sdk: string, list = LIST): void {
	const hashes = hashesIn(list);
	for (const files of Object.values(hashes))
		for (const file of Object.keys(files)) {
			if (codeIn(join(sdk, file)) === "") throw new Error(`the SDK has no ${file}: correct that path in ${list}`);
			files[file] = hashAt(sdk, file);
		}
	writeFileSync(list, `${JSON.stringify(hashes, null, "\t")}\n`);
}
