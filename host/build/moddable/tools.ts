/** Finds the tools that build and flash an image, so that a command can name all missing ones before it begins. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { BuildFailed, environmentOf, notBuilt, toolsOf } from "./build";
import { findEspIdf, findSdk, whereSought } from "./installed";
import { INSTALL_IDF, INSTALL_SDK } from "./release";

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

interface EspIdf {
	readonly environment: NodeJS.ProcessEnv;
	/** Why the environment lacks ESP-IDF, and what to do. */
	readonly problems: readonly string[];
}

function isInPath(program: string, { PATH = "" }: NodeJS.ProcessEnv): boolean {
	return PATH.split(delimiter).some((folder) => existsSync(join(folder, program)));
}

/** Runs ESP-IDF's export.sh, unless the user's shell has done that. */
export function prepareEspIdf(): EspIdf {
	const idf = findEspIdf();
	if (idf === undefined) {
		const problem = `ESP-IDF: ${whereSought("IDF_PATH")} To install it, run ${INSTALL_IDF}`;
		return { environment: process.env, problems: [problem] };
	}
	const env = { ...process.env, IDF_PATH: idf };
	if (process.env["IDF_PATH"] && isInPath("idf.py", env)) return { environment: env, problems: [] };
	const line = '. "$IDF_PATH/export.sh" >&2 && "$0" --print "JSON.stringify(process.env)"';
	// With the socket that Node.js gives it as input, bash would read ~/.bashrc, which may print or set variables.
	const words = ["--norc", "-c", line, process.execPath];
	const { error, status, stderr, stdout } = spawnSync("bash", words, { env, encoding: "utf8" });
	const environment = status === 0 ? JSON.parse(stdout) : env;
	if (isInPath("idf.py", environment)) return { environment, problems: [] };
	const printed = (error?.message ?? stderr).split("\n").filter(Boolean).slice(-SHOWN_LINES);
	const advice = `idf.py: ${idf}/export.sh has failed. To install ESP-IDF's tools, run \`${idf}/install.sh\``;
	return { environment, problems: [[advice, ...printed].join("\n    ")] };
}

function problemsOfSdk(sdk: string | undefined): string[] {
	if (sdk === undefined) return [`the Moddable SDK: ${whereSought("MODDABLE")} To install it, run ${INSTALL_SDK}`];
	return toolsOf(sdk) === undefined ? [notBuilt(sdk)] : [];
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
	const environment = sdk !== undefined && toolsOf(sdk) !== undefined ? environmentOf(sdk, own) : own;
	const programs = Object.entries({ ...FOR_MODULES, ...(links && FOR_LINK) })
		.filter(([name]) => !isInPath(name, environment))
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
 * @returns the shell's commands that must come first because a variable is not set, each with its `&&`
 */
export function shellPrefix(sdk?: string): string {
	const idf = process.env["IDF_PATH"] ? undefined : findEspIdf();
	const ofSdk = sdk && !process.env["MODDABLE"] ? `export MODDABLE="${sdk}" PATH="${toolsOf(sdk)}:$PATH" && ` : "";
	return idf === undefined ? ofSdk : `${ofSdk}export IDF_PATH="${idf}" && . "$IDF_PATH/export.sh" && `;
}
