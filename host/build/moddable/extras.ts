/** The modules that come with a manifest of their own, and only for members on a chip with more RAM. */
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { ROOT } from "../../paths";
import { readModule } from "../../system/text-file";
import { buildSite } from "../site-files";
import { BuildFailed } from "./build";
import { chipOf } from "./chips";
import { partsOf, readManifest } from "./manifest";

export interface Extra {
	readonly module: string;
	readonly manifest: string;
	/** The file with the settings of ESP-IDF that it needs. */
	readonly sdkconfig?: string;
	/** Makes the files that its manifest names, and that a clone lacks. */
	readonly prepare?: () => void;
	/** Why it cannot have the layout of `--flash 4`. */
	readonly notInSmallSlots?: string;
}

export const EXTRAS: readonly Extra[] = [
	{
		module: "balsa/alerts",
		manifest: "manifest-alerts.json",
		sdkconfig: "platform/moddable/alerts/sdkconfig.defaults",
		notInSmallSlots: "has no room for TLS and its certificates",
	},
	{ module: "balsa/page", manifest: "manifest-page.json", prepare: buildSite },
];

/** @returns what to tell a program that imports the module, and lacks its manifest */
export function lackOf({ manifest, module }: Extra): string {
	return `a chip would lack ${module}: add "./node_modules/balsa/${manifest}" to the include of manifest.json`;
}

/**
 * @param path of a project's manifest
 * @returns the extras that it includes
 * @throws BuildFailed NO_MODULE if the program imports another one; NOT_A_MEMBER, NO_LAYOUT
 */
export function extrasOf(path: string, target: string, flash?: string): Extra[] {
	const names = partsOf(path, target).map((part) => basename(part.path));
	const included = EXTRAS.filter(({ manifest }) => names.includes(manifest));
	const main = readManifest(path, target).modules.get("main");
	const program = main === undefined ? "" : readModule(main);
	for (const extra of EXTRAS.filter((one) => !included.includes(one)))
		if (new RegExp(`^import .*["']${extra.module}["']`, "m").test(program))
			throw new BuildFailed(`NO_MODULE: ${lackOf(extra)}.`);
	for (const { manifest, notInSmallSlots } of included) {
		if (names.includes("manifest-client.json"))
			throw new BuildFailed(`NOT_A_MEMBER: ${manifest} is only for members; leave it out of a client board.`);
		if (flash === "4" && notInSmallSlots)
			throw new BuildFailed(
				`NO_LAYOUT: --flash 4 ${notInSmallSlots}, which ${manifest} needs. Leave out --flash 4, or give --flash 8 for a board with 8 MB (docs/esp32.md#layouts-of-the-flash).`,
			);
	}
	return included;
}

/** @returns the lines for ESP-IDF that the extras need @throws BuildFailed SMALL_CHIP */
export function settingsOf(extras: readonly Extra[], chip: string): string[] {
	if (extras.length > 0 && !chipOf(chip).hasMoreRam)
		throw new BuildFailed(
			`SMALL_CHIP: an ${chip} has too little RAM for ${extras[0].module}. Choose an ESP32-C6 or ESP32-S3, or leave out ${extras[0].manifest} (docs/esp32.md).`,
		);
	return extras.flatMap(({ sdkconfig }) => (sdkconfig ? readFileSync(join(ROOT, sdkconfig), "utf8") : []));
}
