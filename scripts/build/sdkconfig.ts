/** `npm run sdkconfig`: merges the ESP-IDF settings of a target with Balsa's, and prints the command that builds with them. */
import { join } from "node:path";
import { layoutOf } from "../../host/build/esp32/prepare.ts";
import { withSdk } from "../../host/build/moddable/build.ts";
import { findUnchecked, PORTABLE_IMAGE } from "../../host/build/moddable/release.ts";
import { manifestOf, mcconfigLine, type Variant, writeSettings } from "../../host/build/moddable/sdkconfig.ts";
import { targetCommand } from "../../host/build/moddable/target-command.ts";
import { shellPrefix } from "../../host/build/moddable/tools.ts";
import { ROOT } from "../../host/paths.ts";

const command = targetCommand(
	"sdkconfig",
	"Merges the settings of an ESP32 board with Balsa's, and prints the command that builds with them.",
).parse();
const [target] = command.args;

process.exitCode = await withSdk((sdk, scratch) => {
	const variant = command.opts<Variant>();
	// This refuses a flash that is too small for the profile.
	layoutOf({ ...variant, target, manifest: join(ROOT, manifestOf(variant)) });
	const settings = writeSettings(sdk, scratch, target, variant);
	const unchecked = findUnchecked(sdk);
	if (unchecked !== undefined) console.error(`${unchecked} ${PORTABLE_IMAGE}`);
	console.log(shellPrefix(sdk) + mcconfigLine(settings, target, manifestOf(variant)));
	console.error("That command ends in a monitor, which holds the port. Leave it with Ctrl-] before `balsa adopt`.");
	return 0;
});
