/** `npm run hot-functions`: prints where a put spends its instructions. */
import { npmCommand } from "../../host/terminal/npm-command";
import { IMAGES, measureImage } from "./chip/measure";

npmCommand("hot-functions", "Prints where a put spends its instructions.").parse();
for (const line of (await measureImage(IMAGES.default)).profile) console.log(JSON.stringify(line));
