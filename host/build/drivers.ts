/** Finds the drivers that a project's manifest takes from the user's Moddable SDK, so that they run without a chip too. */
import { existsSync, realpathSync } from "node:fs";
import { basename, dirname, normalize, resolve } from "node:path";
import { Refusal } from "../../platform/node/refusal";
import { ROOT } from "../paths";
import { readModule } from "../system/text-file";
import { findSdk, whereSought } from "./moddable/installed";
import { isBalsas, type Locator, type Manifest, type Part, readManifest } from "./moddable/manifest";

const SDK = "$(MODDABLE)";
/** What mcconfig and the SDK's manifest_base.json define. The SDK keeps its name until a path is known to be a driver's. */
const PREDEFINED = Object.freeze({
	MODDABLE: SDK,
	BUILD: `${SDK}/build`,
	MODULES: `${SDK}/modules`,
	COMMODETTO: `${SDK}/modules/commodetto`,
	PIU: `${SDK}/modules/piu`,
	PLATFORM: "esp32",
});
/** The folders with drivers, and with the modules that they import. The rest of the SDK is the platform below them. */
const OF_DRIVERS = /^\$\(MODDABLE\)\/(modules\/(drivers|data)|contributed)\//;
/** Both ways in which XS binds to C. */
const NATIVE = /[\w)]\s*@\s*"\w+"|\b[nN]ative\(\s*"\w+"/;
const INCLUDE = 'For a driver of the Moddable SDK, add its manifest to "include" in manifest.json (docs/sensors.md).';
const PROBLEMS_MAX = 3;

export interface Drivers extends Pick<Manifest, "modules" | "preload"> {
	/** What to tell a program that imports a module which is not among them. */
	readonly advice: string;
}

export function isInSdk(path: string): boolean {
	const sdk = findSdk();
	return sdk !== undefined && OF_DRIVERS.test(path.replace(realpathSync(sdk), SDK));
}

export const needsC = (path: string): boolean => NATIVE.test(readModule(path));

/** Follows `parseBuild` and `resolveVariable` of the SDK's tools/mcmanifest.js. */
class DriverLocator implements Locator {
	/** The reasons why a driver may be missing. */
	readonly problems = new Set<string>();
	readonly #sdk = findSdk();
	readonly #variables = new Map<string, string>(Object.entries(PREDEFINED));

	onPart({ build, path }: Part): void {
		for (const [given, value] of Object.entries(build ?? {})) {
			const name = given.replace(/ \?=$/, "");
			const ofShell = name === given ? undefined : process.env[name];
			const text = this.#expanded(String(value));
			this.#variables.set(name, ofShell ?? (text.startsWith("./") ? resolve(dirname(path)) + text.slice(1) : text));
		}
	}

	include(part: Part, given: string): string | undefined {
		const found = this.module(part, given);
		if (found === undefined || existsSync(found)) return found;
		if (given.includes("$(")) this.#blame(part, `${given}, but there is no ${found}. Correct that path.`);
		return undefined;
	}

	module(part: Part, given: string): string | undefined {
		const text = normalize(this.#expanded(given));
		const isOfSdk = text.startsWith(SDK);
		const [, unknown] = /\$\(([^)]+)\)/.exec(isOfSdk ? text.slice(SDK.length) : text) ?? [];
		if (unknown !== undefined)
			this.#blame(
				part,
				`${given}, but ${unknown} has no value here. Set it in "build" of the manifest, or in the shell.`,
			);
		else if (!isOfSdk) return resolve(dirname(part.path), text);
		else if (!OF_DRIVERS.test(text)) return undefined;
		else if (this.#sdk !== undefined) return resolve(this.#sdk) + text.slice(SDK.length);
		else
			this.#blame(
				part,
				`${given}, which needs the Moddable SDK. Install the SDK (docs/esp32.md), or set $MODDABLE to its folder. ${whereSought("MODDABLE")}`,
			);
		return undefined;
	}

	#expanded(text: string): string {
		return text.replace(/\$\(([^)]+)\)/g, (all, name) => this.#variables.get(name) ?? process.env[name] ?? all);
	}

	/** Balsa's own manifests use variables that only mcconfig has, and name no driver. */
	#blame({ path }: Part, problem: string): void {
		const real = realpathSync(path);
		if (!isBalsas(real) && dirname(real) !== realpathSync(ROOT))
			this.problems.add(`${basename(path)} names ${problem}`);
	}
}

/**
 * @param manifest the path of the project's manifest, which need not exist
 * @returns the modules that it names, except Balsa's. So a driver in the project's own folder is among them
 */
export function driversOf(manifest: string, target?: string): Drivers {
	const locator = new DriverLocator();
	try {
		const { modules, preload } = readManifest(manifest, target, locator);
		const advice = [...locator.problems].slice(0, PROBLEMS_MAX).join("\n") || INCLUDE;
		return { modules: new Map([...modules].filter(([, path]) => !isBalsas(path))), preload, advice };
	} catch (error) {
		if (!(error instanceof Refusal)) throw error;
		return { modules: new Map(), preload: [], advice: existsSync(manifest) ? error.message : INCLUDE };
	}
}
