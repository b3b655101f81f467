/** Projects as a user has them, with the installed package: those of `balsa new`, and the examples. */
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { ROOT, VERSION } from "../../../host/paths.ts";
import { writeSensorProject } from "../sensors-page.ts";

/** By name: each combination of the options of `balsa new`. */
export const NEW: Readonly<Record<string, string[]>> = {
	"new-javascript": [],
	"new-typescript": ["--typescript"],
	"new-machine-javascript": ["--machine"],
	"new-machine-typescript": ["--machine", "--typescript"],
	"new-site-javascript": ["--site"],
	"new-site-typescript": ["--site", "--typescript"],
};
const EXAMPLES = readdirSync(join(ROOT, "examples"), { recursive: true, encoding: "utf8" })
	.filter((path) => path.endsWith("/manifest.json") && !/\/(build|node_modules)\//.test(path))
	.map(dirname)
	.sort();

export const PROJECTS: readonly string[] = [...Object.keys(NEW), ...EXAMPLES];
/** The examples of docs/sensors.md, which need the SDK. */
export const SENSORS = "sensors";
/** What `npx balsa` runs in a project. */
export const BALSA = "node_modules/.bin/balsa";

/** Installs the package alone, without its optional dependencies. */
export function installPackage(folder: string): void {
	const file = execFileSync("node", ["scripts/build/package/make.mjs", folder], { cwd: ROOT, encoding: "utf8" });
	writeFileSync(join(folder, "package.json"), JSON.stringify({ name: "empty", private: true, type: "module" }));
	execFileSync("npm", ["install", "--offline", "--omit=optional", "--no-audit", "--no-fund", file.trim()], {
		cwd: folder,
	});
}

/** Adds what `npm install` would get for a project from the registry. */
export function addTools(folder: string): void {
	for (const name of ["@babel", "@moddable", "esbuild", ".bin/tsc"])
		symlinkSync(join(ROOT, "node_modules", name), join(folder, "node_modules", name));
}

/** @param folder with the package and the tools @param name SENSORS, or one of PROJECTS @returns the project's folder */
export function writeProject(folder: string, name: string): string {
	const project = join(folder, "projects", name.replace("/", "-"));
	mkdirSync(project, { recursive: true });
	symlinkSync(join(folder, "node_modules"), join(project, "node_modules"));
	if (name === SENSORS) writeSensorProject(project, ["celsius", "humidity", "flow", "watts"]);
	else if (name in NEW) {
		writeFileSync(join(project, `balsa-${VERSION}.tgz`), "");
		execFileSync(BALSA, ["new", ".", ...NEW[name]], { cwd: project });
	} else {
		cpSync(join(folder, "node_modules/balsa/examples", name), project, { recursive: true });
		const manifest = join(project, "manifest.json");
		writeFileSync(
			manifest,
			readFileSync(manifest, "utf8").replace(/"(\.\.\/)+firmware\/manifests\//g, '"./node_modules/balsa/'),
		);
	}
	return project;
}
