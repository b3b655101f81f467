/**
 * `npm run hot-functions`: chooses the functions that the firmware runs as C, and writes their list. It takes those with
 * the most time for their size in a profile of the interpreter, until the budget of flash is used.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { HOT_FUNCTIONS, hotFunctions } from "../../host/build/translator/hot-functions";
import { translateProgram } from "../../host/build/translator/program";
import { ROOT } from "../../host/paths";
import { npmCommand } from "../../host/terminal/npm-command";
import { sample } from "./samples";

/** Instructions of bytecode. Each becomes some 11 bytes of flash. */
const BUDGET = 17_000;
/** A function with fewer samples may run only at the start. */
const SAMPLES_MIN = 10;
const HEAD = "# By profile. `npm run hot-functions` writes the rest of this file.";

npmCommand("hot-functions", `Profiles a cluster on the emulated board, and writes ${HOT_FUNCTIONS}.`).parse();
console.log("The profile takes about a minute …");
const { code, functions, output, program, total } = await sample("scripts/measure/firmware/hot.firmware.ts");
if (code !== 0) throw new Error(`the board ended with ${code}:\n${output}`);

const path = join(ROOT, HOT_FUNCTIONS);
const [byHand] = readFileSync(path, "utf8").split(HEAD);
const ranked = [...functions]
	.filter(([{ title }, samples]) => samples >= SAMPLES_MIN && !byHand.includes(`${title}\n`))
	.sort(([one, ofOne], [other, ofOther]) => ofOther / other.instructions.size - ofOne / one.instructions.size);
const titles = new Set<string>();
let [instructions, covered] = [0, 0];
for (const [source, samples] of ranked) {
	const { translated } = translateProgram({ ...program, functions: [source] }, { chooses: () => true });
	// The benchmark's own functions are in no firmware.
	const size = source.title.startsWith("sim/") ? 0 : source.instructions.size;
	if (translated.length === 0 || instructions + size > BUDGET) continue;
	titles.add(source.title);
	instructions += size;
	covered += samples;
}
writeFileSync(path, `${byHand}${HEAD}\n${[...titles].sort().join("\n")}\n`);
const percent = Math.round((100 * covered) / total);
console.log(`${HOT_FUNCTIONS} has ${hotFunctions().size} lines. Those by profile take ${percent} % of its time.`);
