/** `npm run sdkconfig`: merges the ESP-IDF settings of a target with Balsa's, and prints the command that builds with them. */
import { join } from "node:path";
import { Option } from "commander";
import { npmCommand } from "../cli/npm-command";
import { type BoardProfile, boardProfileOption } from "./board-firmware";
import { ROOT } from "./firmware/paths";
import { withSdk } from "./moddable/build";
import { writeSdkconfig } from "./moddable/sdkconfig";

const command = npmCommand(
	"sdkconfig",
	"Merges the settings of an ESP32 board with Balsa's, and prints the command that builds with them.",
)
	.argument("<target>", "a target of the Moddable SDK, for example esp32/xiao_esp32c3")
	.addOption(
		new Option("--flash <megabytes>", "a board with so much flash gets two slots, for `balsa update`").choices([
			"8",
			"16",
		]),
	)
	.addOption(boardProfileOption("F needs 8 MB of flash, and has one slot").default("M"))
	.parse();
const [target] = command.args;
const options = command.opts<{ flash?: string; profile: BoardProfile }>();
const hasTree = options.profile === "F";
const flash = options.flash ?? (hasTree ? "8" : undefined);
const partitions = join(ROOT, "platform/moddable", hasTree ? "partitions-f.csv" : "partitions-ota.csv");
const manifest = hasTree ? "manifest-profile-f.json" : "manifest.json";

process.exitCode = await withSdk((sdk, scratch) => {
	const folder = writeSdkconfig(sdk, scratch, target, flash === undefined ? undefined : Number(flash));
	const table = flash === undefined ? "" : `PARTITIONS_FILE="${partitions}" `;
	console.log(`${table}SDKCONFIGPATH="${folder}" mcconfig -m -p ${target} ./${manifest}`);
	return 0;
});
