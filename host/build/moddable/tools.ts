/** Finds the tools that build and flash an image, so that a command can name all missing ones before it begins. */
import { spawnSync } from "node:child_process";
import { existsSync, realpathSync } from "node:fs";
import { delimiter, join } from "node:path";
import { BuildFailed, environmentOf, findUnusable, toolsOf } from "./build.ts";
import { findEspIdf, findSdk, whereSought } from "./installed.ts";
import { INSTALL_IDF, INSTALL_SDK } from "./release.ts";

/** For flashing, unless $ESPTOOL_BAUD names another rate. It is the default of ESP-IDF, and four times that of esptool. */
export const FLASH_BAUD = "460800";
const FROM_SYSTEM = "install it with your system's packages";
/** By name: how to get the program. */
const FOR_MODULES = Object.freeze({
	tsc: "run `npm install --save-dev typescript` in the project",
	git: FROM_SYSTEM,
	make: FROM_SYSTEM,
});
const FOR_LINK = Object.freeze({ cmake: FROM_SYSTEM, ninja: FROM_SYSTEM });
const SHOWN_LINES = 5;
const PYTHON_ENV = "IDF_PYTHON_ENV_PATH";

interface EspIdf {
	readonly environment: NodeJS.ProcessEnv;
	/** Why the environment lacks ESP-IDF, and what to do. */
	readonly problems: readonly string[];
}

function findInPath(program: string, { PATH = "" }: NodeJS.ProcessEnv): string | undefined {
	return PATH.split(delimiter)
		.map((folder) => join(folder, program))
		.find(existsSync);
}

/** @returns true if the shell runs the idf.py of another ESP-IDF. A script that only wraps idf.py is trusted */
function hasOtherTools(idf: string, environment: NodeJS.ProcessEnv): boolean {
	const found = findInPath("idf.py", environment);
	if (found === undefined) return false;
	const path = realpathSync(found);
	return path.endsWith("/tools/idf.py") && path !== realpathSync(join(idf, "tools/idf.py"));
}

function hasTools(idf: string, environment: NodeJS.ProcessEnv): boolean {
	return findInPath("idf.py", environment) !== undefined && !hasOtherTools(idf, environment);
}

function runExport(idf: string, env: NodeJS.ProcessEnv): EspIdf {
	const line = '. "$IDF_PATH/export.sh" >&2 && "$0" --print "JSON.stringify(process.env)"';
	// With the socket that Node.js gives it as input, bash would read ~/.bashrc, which may print or set variables.
	const words = ["--norc", "-c", line, process.execPath];
	const { error, status, stderr, stdout } = spawnSync("bash", words, { env, encoding: "utf8" });
	const environment = status === 0 ? JSON.parse(stdout) : env;
	if (hasTools(idf, environment)) return { environment, problems: [] };
	const printed = (error?.message ?? stderr).split("\n").filter(Boolean).slice(-SHOWN_LINES);
	const advice = `idf.py: ${idf}/export.sh has failed. To install ESP-IDF's tools, run \`${idf}/install.sh\``;
	const where = hasOtherTools(idf, env) ? " in a shell in which no other ESP-IDF is active" : "";
	return { environment, problems: [[advice + where, ...printed].join("\n    ")] };
}

/** Runs ESP-IDF's export.sh, unless the user's shell has done that. */
export function prepareEspIdf(): EspIdf {
	const idf = findEspIdf();
	if (idf === undefined) {
		const problem = `ESP-IDF: ${whereSought("IDF_PATH")} To install it, run ${INSTALL_IDF}`;
		return { environment: process.env, problems: [problem] };
	}
	// export.sh would rewrite the file with which the user's shell leaves its own ESP-IDF.
	const env: NodeJS.ProcessEnv = { ...process.env, IDF_PATH: idf, IDF_DEACTIVATE_FILE_PATH: undefined };
	if (process.env["IDF_PATH"] && hasTools(idf, env)) return { environment: env, problems: [] };
	// export.sh refuses the Python environment of another version. But the user may have chosen one for this version.
	const chosen = env[PYTHON_ENV] && !hasOtherTools(idf, env) ? runExport(idf, env) : undefined;
	return chosen?.problems.length === 0 ? chosen : runExport(idf, { ...env, [PYTHON_ENV]: undefined });
}

function problemsOfSdk(sdk: string | undefined): string[] {
	if (sdk === undefined) return [`the Moddable SDK: ${whereSought("MODDABLE")} To install it, run ${INSTALL_SDK}`];
	return [findUnusable(sdk) ?? []].flat();
}

function lacking(problems: readonly string[]): BuildFailed {
	return new BuildFailed(
		["NO_TOOLS: get these, and run this command again (docs/esp32.md):", ...problems].join("\n  "),
	);
}

/**
 * @param links false for a check, which needs no ESP-IDF
 * @returns the SDK's folder, and the environment for its tools
 * @throws BuildFailed NO_TOOLS
 */
export function buildTools(project: string, links: boolean): { sdk: string; environment: NodeJS.ProcessEnv } {
	const sdk = findSdk();
	const idf = links ? prepareEspIdf() : { environment: process.env, problems: [] };
	const PATH = [join(project, "node_modules/.bin"), idf.environment["PATH"]].join(delimiter);
	const own = { ...idf.environment, PATH };
	const environment = sdk !== undefined && findUnusable(sdk) === undefined ? environmentOf(sdk, own) : own;
	const programs = Object.entries({ ...FOR_MODULES, ...(links && FOR_LINK) })
		.filter(([name]) => findInPath(name, environment) === undefined)
		.map(([name, advice]) => `${name}: it is not in $PATH, so ${advice}`);
	const problems = [...problemsOfSdk(sdk), ...programs, ...idf.problems];
	if (sdk === undefined || problems.length > 0) throw lacking(problems);
	return { sdk, environment };
}

function hasEsptool(env: NodeJS.ProcessEnv): boolean {
	const { status, stdout } = spawnSync("python", ["-m", "esptool", "version"], { env, encoding: "utf8" });
	// Earlier versions have other names for their commands.
	return status === 0 && Number(/\d+/.exec(stdout)?.[0]) >= 5;
}

/** @returns an environment in which `python -m esptool` runs @throws BuildFailed NO_TOOLS */
export function flashTools(): NodeJS.ProcessEnv {
	// The user's own esptool comes before that of an ESP-IDF that no variable names.
	if (!process.env["IDF_PATH"] && hasEsptool(process.env)) return process.env;
	const { environment, problems } = prepareEspIdf();
	if (hasEsptool(environment)) return environment;
	throw lacking(["esptool 5 or later for `python`, which comes with ESP-IDF v6", ...problems]);
}

/**
 * For a command that Balsa prints, and the user runs.
 * @returns the shell's commands that must come first because it lacks the right tools, each with its `&&`
 */
export function shellPrefix(sdk?: string): string {
	const ofSdk = sdk && !process.env["MODDABLE"] ? `export MODDABLE="${sdk}" PATH="${toolsOf(sdk)}:$PATH" && ` : "";
	const idf = findEspIdf();
	if (idf === undefined || (process.env["IDF_PATH"] && hasTools(idf, process.env))) return ofSdk;
	const isOther = process.env[PYTHON_ENV] && prepareEspIdf().environment[PYTHON_ENV] !== process.env[PYTHON_ENV];
	return `${ofSdk}${isOther ? `unset ${PYTHON_ENV} && ` : ""}export IDF_PATH="${idf}" && . "$IDF_PATH/export.sh" && `;
}
