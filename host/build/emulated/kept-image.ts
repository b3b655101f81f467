/** Keeps an image until something changes from which it was built. A build takes seconds even if no C needs compiling. */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BUILD, IS_INSTALLED, ROOT } from "../../paths.ts";
import { must } from "../../system/process.ts";
import { CORTEX_M } from "../toolchain/processors.ts";

/** The sources, and the programs that build them. An installed package has those in a bundle. */
export const INPUTS = [
	...["core", "application", "firmware", "platform", "host/build"].map((path) => join(ROOT, path)),
	join(ROOT, IS_INSTALLED ? "build/balsa/launcher.cjs" : "package-lock.json"),
	join(BUILD, "vendor"),
];

function filesOf(path: string): string[] {
	if (statSync(path).isFile()) return [path];
	const entries = readdirSync(path, { recursive: true, withFileTypes: true });
	return entries.flatMap((entry) => (entry.isFile() ? [join(entry.parentPath, entry.name)] : [])).sort();
}

async function hashOf(options: object, inputs: readonly string[]): Promise<string> {
	const hash = createHash("sha256").update(JSON.stringify(options));
	hash.update(await must(`${CORTEX_M.tools}gcc`, ["--version"])).update(CORTEX_M.flags.join());
	for (const file of inputs.flatMap(filesOf)) hash.update(file).update(readFileSync(file));
	return hash.digest("hex");
}

/**
 * @param options all that decides the image besides the inputs
 * @param build writes the image to `path`, and returns a line about it
 * @returns that line, of this build or of the last one
 */
export async function keptImage(
	path: string,
	options: object,
	build: () => Promise<string>,
	inputs = INPUTS,
): Promise<string> {
	const note = `${path}.made`;
	const sources = await hashOf(options, inputs);
	// Another build may replace the image under the same name.
	const stamp = () => createHash("sha256").update(sources).update(readFileSync(path)).digest("hex");
	const [kept, told] = existsSync(note) && existsSync(path) ? readFileSync(note, "utf8").split("\n") : [];
	if (told !== undefined && kept === stamp()) return told;
	const line = await build();
	writeFileSync(note, `${stamp()}\n${line}`);
	return line;
}
