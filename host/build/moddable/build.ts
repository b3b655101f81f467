/** Runs the SDK's command-line tools: mcconfig, and the part of its makefile that works without ESP-IDF. */
import { spawnSync } from "node:child_process";
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { ROOT } from "../../paths.ts";
import { findSdk, whereSought } from "./installed.ts";
import { findTooOld, INSTALL_SDK } from "./release.ts";

/** Thrown when a tool is missing or fails; the message has the first errors of its output. */
export class BuildFailed extends Error {
	/** All that the tool has printed. */
	readonly output: string;

	constructor(message: string, output = "") {
		super(message);
		this.name = "BuildFailed";
		this.output = output;
	}
}

export interface Build {
	readonly makefile: string;
	/** ESP-IDF's configuration, merged from the SDK's and ours. */
	readonly sdkconfig: string;
	/** The linker's output: bytecode and preloaded slots as C. */
	readonly linked: string;
	/** Folder of the compiled modules, <name>.xsb. */
	readonly bytecode: string;
	readonly environment: NodeJS.ProcessEnv;
}

const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;
/** How much of a tool's output a message shows. The command line of a compiler has thousands of characters. */
const SHOWN = { lines: 30, linesAfterError: 3, characters: 400 };
/** Of the compilers, the linker, CMake, Python and the SDK's tools. The errors of make and ninja only follow from them. */
const ERROR =
	/(^|\s)\w*error(:| TS\d)|^CMake Error|^Expected ESP IDF|undefined reference|multiple definition|overflowed by|(:|command) not found$/i;
export const EXIT_NO_SDK = 3;
const HOST = process.platform === "darwin" ? "mac" : "lin";
export const JOBS = `-j${Math.max(1, Math.min(2, cpus().length))}`;

/** @returns what to do about mistakes that a test does not show */
function adviceFor(output: string): string[] {
	if (/^Expected ESP IDF/m.test(output))
		return ["Install that version of ESP-IDF beside yours (docs/esp32.md#what-you-need)."];
	if (/subplatform required/.test(output)) return ["For a plain ESP32, name the target esp32/nodemcu."];
	if (/component registry/.test(output))
		return ["ESP-IDF fetches the components of some drivers for each build, which needs the internet."];
	if (/\.json:\d+: error: invalid character/.test(output))
		return ["The SDK reads only plain JSON: remove the comments."];
	const [, name] = /module "([^"]+)" not found/.exec(output) ?? [];
	if (name === undefined) return [];
	if (name.startsWith("embedded:")) return [`Add the SDK's manifest for ${name} to the include of manifest.json.`];
	const bare = name.replace(/^\.\/|\.(js|json)$/g, "");
	// XS drops the suffix .js, which tsc has made of .ts, but no other.
	const rename = name.endsWith(".json") ? `, and import it as "${bare}"` : "";
	return [`If that is a file of yours, add "./${bare}" to the modules of manifest.json${rename}.`];
}

/** @returns the first errors in a tool's output, each with the lines that follow it; or else its last lines */
export function errorsOf(output: string): string {
	// The linker of XS prints dozens of harmless warnings, such as "not frozen", in every build.
	const lines = output.split("\n").filter((line) => line.trim() !== "" && !line.startsWith("### warning"));
	const isError = lines.map((line) => ERROR.test(line));
	const errors = lines.filter((_, at) => isError.slice(Math.max(0, at - SHOWN.linesAfterError), at + 1).includes(true));
	const shown = errors.length > 0 ? errors.slice(0, SHOWN.lines) : lines.slice(-SHOWN.lines);
	return [...shown.map((line) => line.slice(0, SHOWN.characters)), ...adviceFor(output)].join("\n");
}

export function run(command: string, options: readonly string[], environment: NodeJS.ProcessEnv, cwd: string): string {
	const result = spawnSync(command, options, { env: environment, cwd, encoding: "utf8", maxBuffer: OUTPUT_BYTES_MAX });
	const output = `${result.stdout ?? ""}${result.stderr ?? ""}`;
	if (result.error !== undefined) throw new BuildFailed(`${command} cannot be run: ${result.error.message}`, output);
	// Values for the firmware may be passwords and keys.
	const words = options.filter((option) => !/^\w+=/.test(option)).join(" ");
	if (result.status !== 0)
		throw new BuildFailed(
			`${command} ${words} ended with ${result.status ?? result.signal}\n${errorsOf(output)}`,
			output,
		);
	return output;
}

/** @returns the folder of the SDK's host tools, if they were built */
export function toolsOf(sdk: string): string | undefined {
	return ["release", "debug"]
		.map((kind) => join(sdk, "build/bin", HOST, kind))
		.find((folder) => existsSync(join(folder, "mcconfig")) && existsSync(join(folder, "xsl")));
}

/** xs-dev does not complete an SDK whose folder exists, so the advice is the SDK's own build. */
function notBuilt(sdk: string): string {
	const make = `MODDABLE=${sdk} make -C ${join(sdk, "build/makefiles", HOST)}`;
	return `the SDK's tools were not built: no mcconfig and xsl under ${join(sdk, "build/bin", HOST)}. Run \`${make}\``;
}

/** @returns why the SDK cannot build, and what to do; undefined if it can */
export function findUnusable(sdk: string): string | undefined {
	return findTooOld(sdk) ?? (toolsOf(sdk) === undefined ? notBuilt(sdk) : undefined);
}

/** @throws BuildFailed as `findUnusable` says */
export function environmentOf(sdk: string, inherited = process.env): NodeJS.ProcessEnv {
	const problem = findUnusable(sdk);
	if (problem !== undefined) throw new BuildFailed(problem);
	const path = [toolsOf(sdk), join(ROOT, "node_modules/.bin"), inherited["PATH"] ?? ""].join(delimiter);
	return { ...inherited, PATH: path, MODDABLE: sdk };
}

/** The makefile first asks git for the version of ESP-IDF; an empty repository is enough. */
function standInForEspIdf(sdk: string, scratch: string, inherited: NodeJS.ProcessEnv): string {
	const folder = join(scratch, "esp-idf");
	if (existsSync(folder)) return folder;
	mkdirSync(folder);
	// The user's settings may demand signatures or run hooks, and $GIT_DIR would name the user's own repository.
	const others = Object.fromEntries(Object.entries(inherited).filter(([name]) => !name.startsWith("GIT_")));
	const environment = { ...others, HOME: folder, XDG_CONFIG_HOME: folder, GIT_CONFIG_NOSYSTEM: "1" };
	const who = ["-c", "user.name=check", "-c", "user.email=check@localhost"];
	run("git", ["init", "--quiet"], environment, folder);
	run("git", [...who, "commit", "--quiet", "--allow-empty", "-m", "stand-in"], environment, folder);
	const { build } = JSON.parse(readFileSync(join(sdk, "build/devices/esp32/manifest.json"), "utf8"));
	run("git", [...who, "tag", build.EXPECTED_ESP_IDF], environment, folder);
	return folder;
}

/**
 * @param output the folder that mcconfig was given
 * @returns the folder of its makefile. Its name is that of the application, which any of its manifests may set
 */
export function workIn(output: string, target: string): string {
	const [platform, board = ""] = target.split("/");
	const parent = join(output, "tmp", platform, board, "release");
	const name = existsSync(parent) && readdirSync(parent).find((each) => existsSync(join(parent, each, "makefile")));
	if (!name) throw new BuildFailed(`NO_IMAGE: mcconfig has made no project for ${target}.`);
	return join(parent, name);
}

/**
 * Resolves the manifest for a target of the SDK and writes its makefile.
 * @param name of a folder for the output, in `scratch` unless it is a whole path
 * @param sdkconfig folder with settings of ESP-IDF in place of the library's
 */
export function configure(
	sdk: string,
	scratch: string,
	manifest: string,
	name: string,
	target: string,
	sdkconfig?: string,
	inherited = process.env,
): Build {
	const environment: NodeJS.ProcessEnv = { ...environmentOf(sdk, inherited), BALSA_SDKCONFIG: sdkconfig };
	environment["IDF_PATH"] = standInForEspIdf(sdk, scratch, environment);
	const output = resolve(scratch, name);
	mkdirSync(output, { recursive: true });
	run("mcconfig", ["-p", target, "-o", output, manifest], environment, scratch);
	return buildIn(output, target, environment);
}

/** @param output the folder that mcconfig was given */
export function buildIn(output: string, target: string, environment = process.env): Build {
	const folder = workIn(output, target);
	const project = readdirSync(folder).find((name) => name.startsWith("xsProj-"));
	if (project === undefined) throw new BuildFailed(`mcconfig made no project for ${target}`);
	return {
		makefile: join(folder, "makefile"),
		sdkconfig: join(folder, project, "sdkconfig.mc"),
		linked: join(folder, "mc.xs.c"),
		bytecode: join(folder, "modules"),
		environment,
	};
}

/** Builds an application as a program for Linux, which needs the headers of GLib. @returns its path */
export function makeForHost(sdk: string, manifest: string, name: string, output: string): string {
	const environment = environmentOf(sdk);
	run("mcconfig", ["-p", "x-cli-lin", "-o", output, manifest], environment, output);
	const makefile = join(output, "tmp/lin/release", name, "makefile");
	// Unlike a chip's makefile, this one does not give the manifest's `strip` to the linker.
	appendFileSync(makefile, "\nPRELOADS += $(STRIPS)\n");
	run("make", [JOBS, "-f", makefile], environment, output);
	return join(output, "bin/lin/release", name);
}

/** @returns the message for a command that needs the SDK, and finds none */
export function noSdk(): string {
	const places = whereSought("MODDABLE");
	return `NO_SDK: $MODDABLE does not name a Moddable SDK. ${places} To get one, run ${INSTALL_SDK} (docs/esp32.md).`;
}

/**
 * Does some work with the installed SDK, and with a folder that is removed afterwards.
 * @returns an exit code: that of `work`, 1 if a tool fails, or 3 without an SDK
 */
export async function withSdk(work: (sdk: string, scratch: string) => number | Promise<number>): Promise<number> {
	const sdk = findSdk();
	if (sdk === undefined) {
		console.error(noSdk());
		return EXIT_NO_SDK;
	}
	const scratch = mkdtempSync(join(tmpdir(), "balsa-moddable-"));
	try {
		return await work(sdk, scratch);
	} catch (error) {
		if (!(error instanceof BuildFailed)) throw error;
		console.error(error.message);
		return 1;
	} finally {
		rmSync(scratch, { recursive: true, force: true });
	}
}
