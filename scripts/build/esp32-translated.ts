/** `npm run build:translated`: writes the sources that `npm run build:esp32` builds, for an `mcconfig` of your own. */
import { join, relative } from "node:path";
import { readManifest } from "../../host/build/moddable/manifest.ts";
import { writeTranslated } from "../../host/build/moddable/translated.ts";
import { BUILD, ROOT } from "../../host/paths.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";

npmCommand(
	"build:translated",
	"Writes the firmware of an ESP32 with its functions translated to compact code, and prints the command that builds it.",
).parse();

const folder = join(BUILD, "esp32-translated");
const manifest = join(ROOT, "manifest.json");
const { refused, translated } = await writeTranslated(folder, manifest, readManifest(manifest));
console.error(
	`${translated.length} functions are translated, and ${refused.length} stay with the engine's interpreter.`,
);
console.error("Run this command again after each change of the sources.");
console.log(`mcconfig -m -p esp32/nodemcu ${relative(process.cwd(), join(folder, "manifest.json"))}`);
