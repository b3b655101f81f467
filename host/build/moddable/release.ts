/** The releases of the Moddable SDK with which Balsa builds. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fingerprintOf, isChecked } from "./fingerprint.mjs";

/** Earlier releases have other manifests and other drivers. The engine of this one is checked. */
export const OLDEST_RELEASE = "10.5.0";
/** Earlier versions of xs-dev install the wrong ESP-IDF. */
const INSTALL_XS_DEV = "`npm install -g xs-dev@^1.11`";
export const INSTALL_SDK = `${INSTALL_XS_DEV}, and then \`xs-dev setup\``;
export const INSTALL_IDF = "`xs-dev setup --device esp32`";

function releaseOf(sdk: string): string {
	const file = join(sdk, "tools/VERSION");
	return existsSync(file) ? readFileSync(file, "utf8").trim() : "0";
}

/** @returns undefined if the SDK is recent enough; otherwise which release it is, and how to get a later one */
export function findTooOld(sdk: string): string | undefined {
	const release = releaseOf(sdk);
	if (release.localeCompare(OLDEST_RELEASE, "en", { numeric: true }) >= 0) return undefined;
	// Never advise the command `update` of xs-dev: it deletes $MODDABLE without asking, with the user's own files.
	return `OLD_SDK: the Moddable SDK in ${sdk} is release ${release}, but Balsa needs ${OLDEST_RELEASE} or later. Rename that folder and that of ESP-IDF. Then run ${INSTALL_XS_DEV}, \`xs-dev setup\` and ${INSTALL_IDF} (docs/esp32.md#what-you-need).`;
}

/** @returns undefined if compact code can run in the SDK's engine; otherwise how to get an SDK in which it can */
export function findUnchecked(sdk: string): string | undefined {
	if (isChecked(sdk)) return undefined;
	const fingerprint = fingerprintOf(sdk);
	return `UNCHECKED_SDK: the Moddable SDK in ${sdk} has changed the structures of XS that Balsa's compact code reads (fingerprint ${fingerprint}). Install a later Balsa, or rename that folder and run \`xs-dev setup --release ${OLDEST_RELEASE}\` (docs/esp32.md#other-releases-of-the-sdk).`;
}

/** Follows the text of `findUnchecked` when a build goes on. */
export const PORTABLE_IMAGE = "With this SDK you get the portable image, which is much slower.";
