/**
 * Leaves the modules of `core/` that nothing imports out of a plain image. That build must work without the optional parser,
 * so each quoted text that names a module counts as an import.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, posix } from "node:path";
import { type Contents, isBalsas } from "../manifest";

/** A program with one of these may compute the name of any module. */
const COMPUTED = /\bimport\s*\(|\b(importNow|(Shared)?Worker|Compartment)\b/;
const QUOTED = /(?<=["'])(?:moddable:)?([\w./-]+?)(?:\.m?js)?(?=["'])/g;

/** @returns the paths of their sources */
function unusedModules({ modules }: Contents): string[] {
	const unused = new Map(
		[...modules].filter(([name, path]) => name.startsWith("core/") && path.endsWith(".ts") && isBalsas(path)),
	);
	const used = [...modules].filter(([name]) => !unused.has(name));
	// The loop also visits what it adds.
	for (const [importer, source] of used) {
		const text = readFileSync(source, "utf8");
		if (!isBalsas(source) && COMPUTED.test(text)) return [];
		for (const [, specifier] of text.matchAll(QUOTED)) {
			const name = specifier.startsWith(".") ? posix.join(importer, "..", specifier) : specifier;
			const path = unused.get(name);
			if (path !== undefined) used.push([name, path]);
			unused.delete(name);
		}
	}
	return [...unused.values()];
}

/** @returns the path of a manifest in `folder` that lacks the unused modules; `manifest` if there are none */
export function withoutUnused(folder: string, manifest: string, contents: Contents): string {
	const unused = unusedModules(contents);
	if (unused.length === 0) return manifest;
	const path = join(folder, "manifest.json");
	mkdirSync(folder, { recursive: true });
	writeFileSync(path, JSON.stringify({ include: [manifest], modules: { "~": unused } }, null, "\t"));
	return path;
}
