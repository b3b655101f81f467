/**
 * Finds the Moddable SDK and ESP-IDF. Their installer, xs-dev, sets no variable in the user's shell: it only writes them to
 * a script that its own commands read. A variable that is set always wins, even if it is wrong.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { home } from "../../user-folders.mjs";

/** By variable: a file that proves the installation, and its usual folder, below that of xs-dev. */
const KITS = Object.freeze({
	MODDABLE: { proof: "xs/includes/xsmc.h", folder: "moddable" },
	IDF_PATH: { proof: "tools/idf.py", folder: "esp32/esp-idf" },
});
type Variable = keyof typeof KITS;

/** xs-dev uses this folder on macOS too, and ignores $XDG_DATA_HOME. */
const ofXsDev = (name: string): string => join(home(), ".local/share", name);

/** @returns the values that xs-dev's script gives to a variable, the latest first. The script is not run */
function recorded(variable: Variable): string[] {
	const script = ofXsDev("xs-dev-export.sh");
	if (!existsSync(script)) return [];
	const lines = readFileSync(script, "utf8").matchAll(new RegExp(`^export ${variable}=(["']?)(.+?)\\1\\s*$`, "gm"));
	return Array.from(lines, ([, , value]) => value.replace(/^(~|\$HOME|\$\{HOME\})(?=\/)/, home)).reverse();
}

function placesOf(variable: Variable): string[] {
	const named = process.env[variable];
	return named ? [named] : [...new Set([...recorded(variable), ofXsDev(KITS[variable].folder)])];
}

function installed(variable: Variable): string | undefined {
	return placesOf(variable).find((folder) => existsSync(join(folder, KITS[variable].proof)));
}

/** @returns the folder of the Moddable SDK */
export function findSdk(): string | undefined {
	return installed("MODDABLE");
}

/** @returns the folder of ESP-IDF */
export function findEspIdf(): string | undefined {
	return installed("IDF_PATH");
}

/** @returns for a message: where the search has failed */
export function whereSought(variable: Variable): string {
	const places = placesOf(variable).join(" and ");
	return process.env[variable]
		? `Balsa has looked only in ${places}, because $${variable} names that folder: correct or unset the variable.`
		: `Balsa has looked in ${places}, because $${variable} is not set.`;
}
