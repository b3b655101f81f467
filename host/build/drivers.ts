/** Finds the drivers that a project's manifest takes from the user's Moddable SDK, so that they run without a chip too. */
import { existsSync, realpathSync } from "node:fs";
import { basename, dirname, normalize, resolve } from "node:path";
import { Refusal } from "../../platform/node/refusal.ts";
import { readModule } from "../system/text-file.ts";
import { findSdk, whereSought } from "./moddable/installed.ts";
import { isBalsas, type Locator, type Manifest, type Part, readManifest } from "./moddable/manifest.ts";
import { findTooOld } from "./moddable/release.ts";

const SDK = "$(MODDABLE)";
/** What mcconfig and the SDK's manifest_base.json define. The SDK keeps its name until a path is known to be a driver's. */
const PREDEFINED = Object.freeze({
	MODDABLE: SDK,
	BUILD: `${SDK}/build`,
	MODULES: `${SDK}/modules`,
	COMMODETTO: `${SDK}/modules/commodetto`,
	PIU: `${SDK}/modules/piu`,
	EMBEDDED: `${SDK}/modules/embedded`,
	IO: `${SDK}/modules/embedded/io`,
	PLATFORM: "esp32",
});
/** The folders with drivers, and with the modules that they import. The rest of the SDK is the platform below them. */
const OF_DRIVERS = /^\$\(MODDABLE\)\/(modules\/(drivers|data)|contributed)\//;
/** Both ways in which XS binds to C. */
const NATIVE = /[\w)]\s*@\s*"\w+"|\b[nN]ative\(\s*"\w+"/;
const INCLUDE = 'For a driver of the Moddable SDK, add its manifest to "include" in manifest.json (docs/sensors.md).';
const PROBLEMS_MAX = 3;

export interface Drivers extends Pick<Manifest, "modules" | "parts" | "preload"> {
	/** The names of the other modules that the manifest takes from the SDK. */
	readonly unsimulated: ReadonlySet<string>;
	/** What to tell a program that imports a module which is not among them. */
	readonly advice: string;
}

/** @returns the path with $(MODDABLE) in place of the SDK's folder */
function fromSdk(path: string): string {
	const sdk = findSdk();
	return sdk === undefined ? path : realpathSync(path).replace(`${realpathSync(sdk)}/`, `${SDK}/`);
}

export const isDriver = (path: string): boolean => OF_DRIVERS.test(fromSdk(path));

/** The SDK's examples are projects like any other. */
export const isOfPlatform = (path: string): boolean =>
	/^\$\(MODDABLE\)\/(build\/|modules\/|examples\/manifest_)/.test(fromSdk(path)) && !isDriver(path);

export const notSimulated = (name: string): string =>
	`${name} is a part of the Moddable SDK that is not simulated, so it runs only on a chip`;

export const needsC = (path: string): boolean => NATIVE.test(readModule(path));

/** Balsa's own manifests name no driver. */
const isOwn = ({ path }: Part): boolean => isBalsas(realpathSync(path));

/** Follows `parseBuild` and `resolveVariable` of the SDK's tools/mcmanifest.js. */
class DriverLocator implements Locator {
	/** The reasons why a driver may be missing. */
	readonly problems = new Set<string>();
	readonly #sdk = findSdk();
	/** Its drivers may measure in other units than those that a build takes. */
	readonly #tooOld = this.#sdk && findTooOld(this.#sdk);
	readonly #variables = new Map<string, string>(Object.entries(PREDEFINED));

	onPart({ build, path }: Part): void {
		for (const [given, value] of Object.entries(build ?? {})) {
			const name = given.replace(/ \?=$/, "");
			if (name !== given && this.#variables.has(name)) continue;
			const ofShell = name === given ? undefined : process.env[name];
			const text = this.#expanded(String(value));
			this.#variables.set(name, ofShell ?? (text.startsWith("./") ? resolve(dirname(path)) + text.slice(1) : text));
		}
	}

	include(part: Part, given: string): string | undefined {
		if (isOwn(part) && given.includes("$(")) return undefined;
		const found = this.#located(part, given);
		if (found === undefined || existsSync(found)) return found;
		if (given.includes("$(")) this.#blame(part, `${given}, but there is no ${found}. Correct that path.`);
		return undefined;
	}

	module(part: Part, given: string): string | undefined {
		return isOwn(part) ? undefined : this.#located(part, given);
	}

	#located(part: Part, given: string): string | undefined {
		const text = normalize(this.#expanded(given));
		const isOfSdk = text.startsWith(SDK);
		const [, unknown] = /\$\(([^)]+)\)/.exec(isOfSdk ? text.slice(SDK.length) : text) ?? [];
		if (unknown !== undefined)
			this.#blame(
				part,
				`${given}, but ${unknown} has no value here. Set it in "build" of the manifest, or in the shell.`,
			);
		else if (!isOfSdk) return resolve(dirname(part.path), text);
		else if (this.#tooOld !== undefined) this.problems.add(this.#tooOld);
		else if (this.#sdk !== undefined) return resolve(this.#sdk) + text.slice(SDK.length);
		else if (!OF_DRIVERS.test(text)) this.#blame(part, `${notSimulated(`${given}, which`)}.`);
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

	/** The manifests of the platform use variables that only mcconfig has. */
	#blame({ path }: Part, problem: string): void {
		if (!isOfPlatform(path)) this.problems.add(`${basename(path)} names ${problem}`);
	}
}

/**
 * @param manifest the path of the project's manifest, which need not exist
 * @returns the modules that it names, except Balsa's. So a driver in the project's own folder is among them
 */
export function driversOf(manifest: string, target?: string): Drivers {
	const locator = new DriverLocator();
	try {
		const { modules, parts, preload } = readManifest(manifest, target, locator);
		const advice = [...locator.problems].slice(0, PROBLEMS_MAX).join("\n") || INCLUDE;
		const unsimulated = new Set([...modules].flatMap(([name, path]) => (isOfPlatform(path) ? name : [])));
		const loadable = [...modules].filter(([name, path]) => !isBalsas(path) && !unsimulated.has(name));
		return { modules: new Map(loadable), parts, preload, unsimulated, advice };
	} catch (error) {
		if (!(error instanceof Refusal)) throw error;
		const advice = existsSync(manifest) ? error.message : INCLUDE;
		return { modules: new Map(), parts: [], preload: [], unsimulated: new Set(), advice };
	}
}
