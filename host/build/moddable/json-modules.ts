/** The SDK reads no byte order mark in a module in JSON, and does not tell the compiler of TypeScript about such a module. */
import { mkdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readModule } from "../../system/text-file.ts";
import { type Contents, isBalsas } from "./manifest.ts";

/**
 * @param folder for copies without the mark, and for declarations
 * @returns the path of a manifest that has those files too; `manifest` if none is needed
 */
export function withJsonModules(folder: string, manifest: string, { modules }: Contents): string {
	const isTyped = [...modules.values()].some((path) => path.endsWith(".ts") && !isBalsas(path));
	const added: Record<string, string[]> = {};
	const add = (name: string, given: string) => (added[name] ??= []).push(given);
	const write = (file: string, text: string) => {
		mkdirSync(folder, { recursive: true });
		writeFileSync(join(folder, file), text);
	};
	for (const [at, [name, path]] of [...modules].filter(([, path]) => path.endsWith(".json")).entries()) {
		const text = readModule(path);
		if (Buffer.byteLength(text) < statSync(path).size) {
			write(`copy-${at}.json`, text);
			add(name, `./copy-${at}.json`);
			add("~", path);
		}
		if (!isTyped) continue;
		write(`types-${at}.d.ts`, `export { default } from ${JSON.stringify(path)};\n`);
		add(name, `./types-${at}`);
	}
	if (Object.keys(added).length === 0) return manifest;
	write("manifest.json", JSON.stringify({ include: [manifest], modules: added }, null, "\t"));
	return join(folder, "manifest.json");
}
