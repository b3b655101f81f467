/**
 * The release of the Moddable SDK that Balsa was checked with. Compact code and the fast paths of the natives read private
 * structures of XS, which change between releases. C may use them only if BALSA_SDK_CHECKED is 1. mcconfig does not
 * tell the compiler the release, so manifest-library.json lets the shell compare it at each compilation. That option has
 * tabs between its words, because mcconfig escapes spaces.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** .github/CONTRIBUTING.md says how to check another release. */
export const CHECKED_RELEASE = "8.2.3";
export const INSTALL_SDK = `\`npm install -g xs-dev\`, and then \`xs-dev setup --release ${CHECKED_RELEASE}\``;
export const INSTALL_IDF = "`xs-dev setup --device esp32`";
/** The folder in ~/.local/share for the checked release, if the user has another one too. */
export const SECOND_SDK = `moddable-${CHECKED_RELEASE}`;

/** @returns undefined for the checked release; otherwise which release the SDK is, and how to get the checked one */
export function findUnchecked(sdk: string): string | undefined {
	const file = join(sdk, "tools/VERSION");
	const release = existsSync(file) ? readFileSync(file, "utf8").trim() : "unknown";
	if (release === CHECKED_RELEASE) return undefined;
	// Never advise the command `update` of xs-dev: it deletes $MODDABLE without asking, with the user's own files.
	const install = `\`export MODDABLE=~/.local/share/${SECOND_SDK}\`, and then \`xs-dev setup --release ${CHECKED_RELEASE}\``;
	return `UNCHECKED_SDK: the release of the Moddable SDK in ${sdk} is ${release}, but Balsa's compact code is checked only with ${CHECKED_RELEASE}. To install that release beside yours, run ${install} (docs/esp32.md#beside-another-sdk).`;
}

/** Follows the text of `findUnchecked` when a build goes on. */
export const PORTABLE_IMAGE = "With this SDK you get the portable image, which is much slower.";
