/**
 * What a program needs beside the manifest of its profile. The build for a chip, the tests, the emulated boards and the
 * check of the memory all ask here, so they agree.
 */
import { basename, dirname } from "node:path";
import { Refusal } from "../../../platform/node/refusal.ts";
import { driversOf } from "../drivers.ts";
import { chipOf } from "../moddable/chips.ts";
import { EXTRAS, type Extra } from "../moddable/extras.ts";
import { type Part, PROFILE_MANIFESTS, type Profile } from "../moddable/manifest.ts";
import { NOT_PLAIN, PROVIDER, usesOf } from "./uses.ts";

/** By module: the SDK's manifests that bring it. Every image has `Digital`, and `device` has each class that the image has. */
const OF_SDK: Readonly<Record<string, readonly string[]>> = Object.freeze({
	...Object.fromEntries([
		...["analog", "i2c", "pulsecount", "pulsewidth", "pwm", "serial", "spi"].map((name) => [
			`embedded:io/${name}`,
			[`$(IO)/${name}`],
		]),
		...["listener", "tcp", "udp"].map((name) => [`embedded:io/socket/${name}`, ["$(IO)/socket"]]),
	]),
	"embedded:io/smbus": ["$(IO)/i2c"],
	"embedded:system": ["$(EMBEDDED)/system"],
	[PROVIDER]: ["$(IO)", "$(EMBEDDED)/system"],
	sntp: ["$(MODULES)/network/sntp"],
});

export interface Needs {
	/** The path of the project's manifest. */
	readonly manifest: string;
	/** That manifest, behind all that it includes. */
	readonly parts: readonly Part[];
	/** Undefined if it includes no manifest of a profile. */
	readonly profile: Profile | undefined;
	/** Those that the program imports, or that the manifest includes. */
	readonly extras: readonly Extra[];
	/** The paths of Balsa's manifests that the build must add. */
	readonly additions: readonly string[];
	/** True for a member whose whole program passes `isPlainProgram`. */
	readonly isPlain: boolean;
	/** The SDK's manifests that a build for a chip must add, with the variables of manifest_base.json. */
	readonly ofSdk: readonly string[];
	/** True if the program uses the global `device`, or its module. */
	readonly hasDevice: boolean;
}

export const includes = (parts: readonly Part[], name: string): boolean =>
	parts.some(({ path }) => basename(path) === name);

/** Only mcconfig can read the modules of such an include. */
const includesGit = ({ include }: Part): boolean => [include].flat().some((each) => typeof each === "object");

/**
 * @param manifest the path of the project's manifest, which need not exist
 * @param main the path of the program; by default the manifest's module "main"
 * @throws Refusal NOT_A_MEMBER, and as `readModule`
 */
export function needsOf(manifest: string, target?: string, main?: string): Needs {
	const drivers = driversOf(manifest, target);
	const { modules, parts } = drivers;
	const program = main ?? modules.get("main");
	const uses = program === undefined ? new Set<string>() : usesOf(program, drivers);
	const profile = (Object.keys(PROFILE_MANIFESTS) as Profile[]).find((each) =>
		includes(parts, PROFILE_MANIFESTS[each]),
	);
	const extras = EXTRAS.filter((extra) => uses.has(extra.module) || includes(parts, extra.manifest));
	if (profile === "client" && extras.length > 0)
		throw new Refusal("NOT_A_MEMBER", `${extras[0].module} is only for members; leave it out of a client board.`);
	const wanted = extras.map((extra) => extra.manifest);
	// They come from the same copy of Balsa as the profile. A project with only the library chooses its own.
	const base = profile && parts.find((part) => includes([part], PROFILE_MANIFESTS[profile]));
	const additions = wanted.flatMap((name) => (base && !includes(parts, name) ? `${dirname(base.path)}/${name}` : []));
	const isRead = program !== undefined && !parts.some(includesGit);
	const isPlain = profile !== undefined && profile !== "client" && isRead && !uses.has(NOT_PLAIN);
	const ofSdk = new Set(Object.keys(OF_SDK).flatMap((name) => (base && uses.has(name) ? OF_SDK[name] : [])));
	return { manifest, parts, profile, extras, additions, isPlain, ofSdk: [...ofSdk], hasDevice: uses.has(PROVIDER) };
}

/** @throws Refusal SMALL_CHIP */
export function checkChip({ extras }: Needs, chip: string): void {
	if (extras.length > 0 && !chipOf(chip).hasMoreRam)
		throw new Refusal(
			"SMALL_CHIP",
			`an ${chip} has too little RAM for ${extras[0].module}. Choose an ESP32-C6 or ESP32-S3, or leave out that module (docs/esp32.md).`,
		);
}
