/** The modules that come with a manifest of their own, and only for members on a chip with more RAM. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../paths.ts";
import { buildSite } from "../site-files.ts";
import { BuildFailed } from "./build.ts";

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

/** @returns the lines for ESP-IDF that the extras need */
export function settingsOf(extras: readonly Extra[]): string[] {
	return extras.flatMap(({ sdkconfig }) => (sdkconfig ? readFileSync(join(ROOT, sdkconfig), "utf8") : []));
}

/** @param flash megabytes @throws BuildFailed NO_LAYOUT */
export function checkSlots(extras: readonly Extra[], flash?: string): void {
	for (const { module, notInSmallSlots } of extras)
		if (flash === "4" && notInSmallSlots)
			throw new BuildFailed(
				`NO_LAYOUT: --flash 4 ${notInSmallSlots}, which ${module} needs. Leave out --flash 4, or give --flash 8 for a board with 8 MB (docs/esp32.md#layouts-of-the-flash).`,
			);
}
