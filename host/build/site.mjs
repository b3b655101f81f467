/** Builds the page into build/site: static files that any web server can serve, and the overview for the boards' flash. */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const FOLDER = join(ROOT, "build", "site");
/** The page contains these packages, and their licences ask to go with them. */
const CONTAINED = ["preact", "@fontsource-variable/inter"];

const git = spawnSync("git", ["rev-parse", "--short=8", "HEAD"], { cwd: ROOT, encoding: "utf8" });
const SOURCES = join(ROOT, "host/page/browser");
const OPTIONS = { absWorkingDir: SOURCES, outdir: FOLDER, bundle: true, minify: true, write: false, target: "es2022" };
const { outputFiles } = await build({
	...OPTIONS,
	entryPoints: [
		...["index.html", "main.tsx", "worker.ts", "style.css"],
		...["index.html", "main.tsx", "style.css"].map((name) => ({ in: `overview/${name}`, out: "overview" })),
	],
	loader: { ".html": "copy", ".woff2": "dataurl" },
	define: { COMMIT: JSON.stringify(git.stdout?.trim() || "unknown"), ON_BOARD: "false" },
});
const licences = CONTAINED.map((name) => `${name}\n\n${readFileSync(join(ROOT, "node_modules", name, "LICENSE"))}`);

/** @returns the overview in one file, so that it takes one connection. It has no font, which would be most of its bytes */
async function boardPage() {
	const { outputFiles: parts } = await build({
		...OPTIONS,
		entryPoints: ["overview/main.tsx", "style.css", "overview/style.css"],
		external: ["*.woff2"],
		// Old phones have no nested rules.
		supported: { nesting: false },
		define: { ON_BOARD: "true" },
		// Drops the tables of the core that the page does not use.
		pure: ["Object.freeze"],
	});
	const [script, ...styles] = parts.map(({ text }) => text.replace(/@font-face\{.*?\}/, ""));
	// They also lack light-dark(), and get the light colours.
	const light = styles[0].match(/--[\w-]+: ?light-dark\([^,]+/g).map((each) => each.replace("light-dark(", ""));
	styles.push(`@supports not (color:light-dark(red,red)){:root{color-scheme:light;${light.join(";")}}}`);
	const hash = createHash("sha256").update(script).digest("base64");
	const policy = `default-src 'none'; script-src 'sha256-${hash}'; style-src 'unsafe-inline'; img-src data:; connect-src http: 'self'`;
	return readFileSync(join(SOURCES, "overview/index.html"), "utf8")
		.replace(/default-src[^"]*/, policy)
		.replace(/<link rel="stylesheet".*<\/script>/s, () => `<style>${styles.join("")}</style>`)
		.replace("</body>", () => `<script>${script}</script><!-- ${licences[0]} --></body>`);
}

const board = await boardPage();
const bytes = gzipSync(board, { level: 9 });
const others = Object.entries({
	"licences.txt": licences.join("\n\n"),
	"board.html": board,
	"board-page.c": `#include <stdint.h>\nconst uint8_t balsaPage[] = {${bytes.join()}};\nconst uint32_t balsaPageBytes = ${bytes.length};\n`,
}).map(([name, text]) => ({ path: join(FOLDER, name), text }));
mkdirSync(FOLDER, { recursive: true });
for (const { path, text } of [...outputFiles, ...others]) {
	// Two commands may build at once, and neither may read half a file.
	const draft = `${FOLDER}.${process.pid}`;
	writeFileSync(draft, text);
	renameSync(draft, path);
}
