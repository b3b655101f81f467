/** Finds the tools that build and flash an image, so that a command can name all missing ones before it begins. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { BuildFailed, environmentOf, findEspIdf, findSdk } from "./build";
import { INSTALL_SDK } from "./release";

const GET_IDF = "`xs-dev setup --device esp32`";
/** For flashing, unless $ESPTOOL_BAUD names another rate. It is the default of ESP-IDF, and four times that of esptool. */
export const FLASH_BAUD = "460800";
/** By name: how to get the program. */
const PROGRAMS = Object.freeze({
	tsc: "`npm install --save-dev typescript` in the project",
	git: "install it with your system's packages",
	make: "install it with your system's packages",
	cmake: GET_IDF,
	ninja: GET_IDF,
	"idf.py": `${GET_IDF}; then $IDF_PATH/export.sh must run without an error`,
});

function isInPath(program: string, { PATH = "" }: NodeJS.ProcessEnv): boolean {
	return PATH.split(delimiter).some((folder) => existsSync(join(folder, program)));
}

/** @returns the environment after ESP-IDF's export.sh, unless that has run already or cannot run */
function exported(): NodeJS.ProcessEnv {
	if (findEspIdf() === undefined || isInPath("idf.py", process.env)) return process.env;
	const line = '. "$IDF_PATH/export.sh" >&2 && "$0" --print "JSON.stringify(process.env)"';
	const { status, stdout } = spawnSync("bash", ["-c", line, process.execPath], { encoding: "utf8" });
	return status === 0 ? JSON.parse(stdout) : process.env;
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
	const [sdk, idf] = [findSdk(), links ? findEspIdf() : undefined];
	const inherited = links ? exported() : process.env;
	const own = { ...inherited, PATH: [join(project, "node_modules/.bin"), inherited["PATH"]].join(delimiter) };
	const environment = sdk === undefined ? own : environmentOf(sdk, own);
	const problems = [
		...(sdk === undefined ? [`the Moddable SDK, which $MODDABLE must name: ${INSTALL_SDK}`] : []),
		...(links && idf === undefined ? [`ESP-IDF, which $IDF_PATH must name: ${GET_IDF}`] : []),
		...Object.entries(PROGRAMS)
			.filter(([name, advice]) => !isInPath(name, environment) && (idf !== undefined || !advice.includes(GET_IDF)))
			.map(([name, advice]) => `${name}: ${advice}`),
	];
	if (sdk === undefined || problems.length > 0) throw lacking(problems);
	return { sdk, environment };
}

/** @returns an environment in which `python -m esptool` runs @throws BuildFailed NO_TOOLS */
export function flashTools(): NodeJS.ProcessEnv {
	const env = exported();
	const { status, stdout } = spawnSync("python", ["-m", "esptool", "version"], { env, encoding: "utf8" });
	// Earlier versions have other names for their commands.
	if (status === 0 && Number(/\d+/.exec(stdout)?.[0]) >= 5) return env;
	throw lacking([`esptool 5 or later for \`python\`, which comes with the ESP-IDF that $IDF_PATH names: ${GET_IDF}`]);
}
