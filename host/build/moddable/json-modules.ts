/** The SDK reads no byte order mark in a module in JSON, so it gets a copy without one. */
import { mkdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readModule } from "../../system/text-file";
import type { Contents } from "./manifest";

/**
 * @param folder for the copies
 * @returns the path of a manifest that has the copies in place of their files; `manifest` if none is needed
 */
export function withPlainJson(folder: string, manifest: string, { modules }: Contents): string {
	const copies = [...modules]
		.filter(([, path]) => path.endsWith(".json"))
		.map(([name, path], at) => ({ name, path, copy: join(folder, `${at}.json`), text: readModule(path) }))
		.filter(({ path, text }) => Buffer.byteLength(text) < statSync(path).size);
	if (copies.length === 0) return manifest;
	mkdirSync(folder, { recursive: true });
	for (const { copy, text } of copies) writeFileSync(copy, text);
	const added = Object.fromEntries(copies.map(({ copy, name }) => [name, copy]));
	const fields = { include: [manifest], modules: { ...added, "~": copies.map(({ path }) => path) } };
	writeFileSync(join(folder, "manifest.json"), JSON.stringify(fields, null, "\t"));
	return join(folder, "manifest.json");
}
