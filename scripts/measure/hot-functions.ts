/** `npm run check -- hot-functions`: prints where the default image spends its instructions on RV32IMC. */
import { Option } from "commander";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { IMAGES, measureImage, type Share } from "./chip/measure.ts";
import { buildProgram, profileSuite, SUITES } from "./program/measure.ts";

const ROWS = 25;

function printTable(title: string, shares: readonly Share[]): void {
	console.log(`\ninstructions  misses  ${title}`);
	for (const { instructions, misses, symbol } of shares.slice(0, ROWS))
		console.log(`${String(instructions).padStart(12)}${String(misses).padStart(8)}  ${symbol}`);
}

const { program } = npmCommand(
	"check -- hot-functions",
	"Prints where five nodes with a key spend their instructions on RV32IMC, and the cache misses of an ESP32-C3.",
)
	.addOption(
		new Option("--program <suite>", "profile these rows of `npm run bench -- --program` instead").choices(SUITES),
	)
	.parse()
	.opts<{ program?: (typeof SUITES)[number] }>();
console.log("The profile takes about a minute …");
const profiles = program
	? await profileSuite(await buildProgram(), program)
	: (await measureImage(IMAGES.default)).profiles;
for (const { functions, load, symbols } of profiles) {
	printTable(`${load}, by function of Balsa`, functions);
	printTable(`${load}, by function of C`, symbols);
}
