/** `npm test`: runs every check of the project. It prints one line for each, and a last line with the number of tests. */
import { Option } from "commander";
import { npmCommand } from "../cli/npm-command";
import { endingCode, onEnding } from "../cluster/ending";
import { runSteps, stepsOf } from "./test/schedule";
import { PHASES } from "./test/steps";

const steps = stepsOf(PHASES);
const all = steps.map(({ name }) => name);

const { from = all[0], only = all } = npmCommand("test", "Runs every check, and stops after one that fails.")
	.addOption(new Option("--only <steps...>", "run only these steps").choices(all))
	.addOption(
		new Option("--from <step>", "run this step, and those after it in the list").choices(all).conflicts("only"),
	)
	.addHelpText("after", `\nSteps:\n${steps.map(({ name, title }) => `  ${name.padEnd(18)}${title}`).join("\n")}`)
	.parse()
	.opts<{ from?: string; only?: string[] }>();

onEnding((signal) => process.exit(endingCode(signal)));
const names = all.slice(all.indexOf(from)).filter((name) => only.includes(name));
const { failed, left, passed } = await runSteps(PHASES, names, console.log);
console.log(`The steps took ${(process.uptime() / 60).toFixed(1)} minutes.`);
if (left.size > 0) console.log(`To run what has not passed yet: npm test -- --only ${[...left].join(" ")}`);
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
