/** `npm run sdkconfig`: merges the ESP-IDF settings of a target with Balsa's, and prints the command that builds with them. */
import { npmCommand } from "../cli/npm-command";
import { withSdk } from "./moddable/build";
import { writeSdkconfig } from "./moddable/sdkconfig";

const [target] = npmCommand(
	"sdkconfig",
	"Merges the settings of an ESP32 board with Balsa's, and prints the command that builds with them.",
)
	.argument("<target>", "a target of the Moddable SDK, for example esp32/xiao_esp32c3")
	.parse().args;

process.exitCode = withSdk((sdk, scratch) => {
	console.log(`SDKCONFIGPATH="${writeSdkconfig(sdk, scratch, target)}" mcconfig -m -p ${target} ./manifest.json`);
	return 0;
});
