/** The SDK reads a module in JSON only as UTF-8 without a byte order mark, so it gets a copy of any other such file. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Warn } from "../../../platform/node/drivers/names";
import { readJsonModule } from "../../system/text-file";
import type { Contents } from "./manifest";

/**
 * @param folder for the copies
 * @returns the path of a manifest that has the copies in place of their files; `manifest` if none is needed
 */
export function withPlainJson(folder: string, manifest: string, { modules }: Contents, warn: Warn): string {
	const copies = [...modules]
		.filter(([, path]) => path.endsWith(".json"))
		.map(([name, path], at) => ({ name, path, copy: join(folder, `${at}.json`), text: readJsonModule(path, warn) }))
		.filter(({ path, text }) => !readFileSync(path).equals(Buffer.from(text)));
	if (copies.length === 0) return manifest;
	mkdirSync(folder, { recursive: true });
	for (const { copy, text } of copies) writeFileSync(copy, text);
	const added = Object.fromEntries(copies.map(({ copy, name }) => [name, copy]));
	const fields = { include: [manifest], modules: { ...added, "~": copies.map(({ path }) => path) } };
	writeFileSync(join(folder, "manifest.json"), JSON.stringify(fields, null, "\t"));
	return join(folder, "manifest.json");
}
