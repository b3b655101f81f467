/** `npm run build:translated`: writes the firmware of an ESP32 with its hot functions as C, for the SDK to build. */
import { join, relative } from "node:path";
import { writeFirmware } from "../../host/build/moddable/translated";
import { BUILD } from "../../host/paths";
import { npmCommand } from "../../host/terminal/npm-command";

npmCommand(
	"build:translated",
	"Writes the firmware of an ESP32 with its hot functions translated to C, and prints the command that builds it. No chip has run this firmware yet; see docs/esp32.md.",
).parse();

const folder = join(BUILD, "esp32-translated");
const { refused, translated } = await writeFirmware(folder);
for (const reason of refused) console.error(`stays with the interpreter: ${reason}`);
console.error(`${translated.length} functions are natives. Run this command again after each change of the sources.`);
console.log(`mcconfig -m -p esp32 ${relative(process.cwd(), join(folder, "manifest.json"))}`);
