/** `npm start` installs only the `dependencies` of package.json, so these must be enough for what a user runs next. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { ROOT } from "../../../../host/paths.ts";

const { dependencies, scripts } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
/** What `balsa`, `balsa new` and `balsa view` build when they start. */
const OF_THE_COMMAND = [
	"host/cli/main.ts",
	"host/build/site.mjs",
	"host/exports/testing.ts",
	"host/page/browser/main.tsx",
	"host/page/browser/worker.ts",
];

describe("the dependencies", () => {
	it("are the packages that `balsa` and the commands with boards import, and no others", async () => {
		const programs = Object.values<string>(scripts).flatMap((line) => /--boards .* (\S+\.ts)$/.exec(line)?.[1] ?? []);
		const checks = readFileSync(join(ROOT, "scripts/check.mjs"), "utf8");
		programs.push(...(checks.match(/(?<=onBoards\("|--boards .* )[\w/-]+\.ts/g) ?? []));
		for (const name of ["start/start", "verify/soak"]) assert.ok(programs.includes(`scripts/${name}.ts`), name);
		const { metafile } = await build({
			entryPoints: [...programs, ...OF_THE_COMMAND],
			absWorkingDir: ROOT,
			outdir: "build",
			bundle: true,
			format: "esm",
			platform: "node",
			packages: "external",
			write: false,
			metafile: true,
		});
		const imported = Object.values(metafile.outputs)
			.flatMap(({ imports }) => imports)
			.flatMap(({ path }) => (path.startsWith("node:") ? [] : path.split("/", path.startsWith("@") ? 2 : 1).join("/")));
		// No module imports the font of the page.
		const needed = new Set([...imported, "@fontsource-variable/inter"]);
		assert.deepEqual(Object.keys(dependencies), [...needed].sort());
	});
});
