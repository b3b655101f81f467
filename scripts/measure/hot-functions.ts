/** `npm run hot-functions`: prints where the default image spends its instructions on RV32IMC. */
import { npmCommand } from "../../host/terminal/npm-command";
import { IMAGES, measureImage, type Share } from "./chip/measure";

const ROWS = 25;

function printTable(title: string, shares: readonly Share[]): void {
	console.log(`\ninstructions  misses  ${title}`);
	for (const { instructions, misses, symbol } of shares.slice(0, ROWS))
		console.log(`${String(instructions).padStart(12)}${String(misses).padStart(8)}  ${symbol}`);
}

npmCommand(
	"hot-functions",
	"Prints where five nodes with a key spend their instructions on RV32IMC, and the cache misses of an ESP32-C3.",
).parse();
console.log("The profile takes about a minute …");
for (const { functions, load, symbols } of (await measureImage(IMAGES.default)).profiles) {
	printTable(`${load}, by function of Balsa`, functions);
	printTable(`${load}, by function of C`, symbols);
}
