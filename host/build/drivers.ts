/** Finds the drivers that a project's manifest takes from the user's Moddable SDK, so that they run without a chip too. */
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { Refusal } from "../../platform/node/refusal";
import { findSdk, whereSought } from "./moddable/installed";
import { isBalsas, type Locate, type Manifest, readManifest } from "./moddable/manifest";

const SDK = "$(MODDABLE)";
/** The folders with drivers, and with the modules that they import. The rest of the SDK is the platform below them. */
const OF_DRIVERS = /^\$\(MODDABLE\)\/(modules\/(drivers|data)|contributed)\//;
/** Both ways in which XS binds to C. */
const NATIVE = /[\w)]\s*@\s*"\w+"|\b[nN]ative\(\s*"\w+"/;
const INCLUDE = 'For a driver of the Moddable SDK, add its manifest to "include" in manifest.json (docs/sensors.md).';

export interface Drivers extends Pick<Manifest, "modules" | "preload"> {
	/** What to tell a program that imports a module which is not among them. */
	readonly advice: string;
}

export function isInSdk(path: string): boolean {
	const sdk = findSdk();
	return sdk !== undefined && OF_DRIVERS.test(path.replace(realpathSync(sdk), SDK));
}

export const needsC = (path: string): boolean => NATIVE.test(readFileSync(path, "utf8"));

/** @param onMissing gets the reason why a driver cannot be found */
function locating(onMissing: (advice: string) => void): Locate {
	const sdk = findSdk();
	const variables: Record<string, string> = { MODULES: `${SDK}/modules` };
	const expanded = (text: string) => String(text).replace(/\$\((\w+)\)/g, (all, name) => variables[name] ?? all);
	return ({ build = {}, path }, given) => {
		for (const [name, value] of Object.entries(build)) variables[name] = expanded(value);
		const text = expanded(given);
		const isDriver = OF_DRIVERS.test(text);
		if (isDriver && sdk === undefined)
			onMissing(
				`manifest.json names ${given}, which needs the Moddable SDK. Install the SDK (docs/esp32.md), or set $MODDABLE to its folder. ${whereSought("MODDABLE")}`,
			);
		const found = resolve(dirname(path), isDriver && sdk ? resolve(sdk) + text.slice(SDK.length) : text);
		if (found.includes("$(")) return undefined;
		if (!found.endsWith(".json") || existsSync(found)) return found;
		if (isDriver) onMissing(`manifest.json names ${given}, but there is no ${found}. Correct that path.`);
		return undefined;
	};
}

/**
 * @param manifest the path of the project's manifest, which need not exist
 * @returns the modules that it names, except Balsa's. So a driver in the project's own folder is among them
 */
export function driversOf(manifest: string, target?: string): Drivers {
	let advice = INCLUDE;
	try {
		const { modules, preload } = readManifest(
			manifest,
			target,
			locating((text) => (advice = text)),
		);
		return { modules: new Map([...modules].filter(([, path]) => !isBalsas(path))), preload, advice };
	} catch (error) {
		if (!(error instanceof Refusal)) throw error;
		return { modules: new Map(), preload: [], advice: existsSync(manifest) ? error.message : advice };
	}
}
