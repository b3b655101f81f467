/** Builds the page into build/site: static files that any web server can serve. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const FOLDER = join(ROOT, "build", "site");
/** The page contains these packages, and their licences ask to go with them. */
const CONTAINED = ["preact", "@fontsource-variable/inter"];

const git = spawnSync("git", ["rev-parse", "--short=8", "HEAD"], { cwd: ROOT, encoding: "utf8" });
const { outputFiles } = await build({
	absWorkingDir: join(ROOT, "host/page/browser"),
	entryPoints: [
		...["index.html", "main.tsx", "worker.ts", "style.css"],
		...["index.html", "main.tsx", "style.css"].map((name) => ({ in: `overview/${name}`, out: "overview" })),
	],
	outdir: FOLDER,
	bundle: true,
	minify: true,
	write: false,
	target: "es2022",
	loader: { ".html": "copy", ".woff2": "dataurl" },
	define: { COMMIT: JSON.stringify(git.stdout?.trim() || "unknown") },
});
const licences = CONTAINED.map((name) => `${name}\n\n${readFileSync(join(ROOT, "node_modules", name, "LICENSE"))}`);
mkdirSync(FOLDER, { recursive: true });
for (const { path, text } of [...outputFiles, { path: join(FOLDER, "licences.txt"), text: licences.join("\n\n") }]) {
	// Two commands may build at once, and neither may read half a file.
	const draft = `${FOLDER}.${process.pid}`;
	writeFileSync(draft, text);
	renameSync(draft, path);
}
