/** `npm test`: runs the checks of the project. It prints one line for each, and a last line with the number of tests. */
import { Option } from "commander";
import { endingCode, onEnding } from "../../host/system/ending";
import { npmCommand } from "../../host/terminal/npm-command";
import { runSteps, stepsOf } from "./test/schedule";
import { ALL, QUICK } from "./test/steps";

const steps = stepsOf(ALL);
const choices = steps.map(({ name }) => name);

const { all, from, only } = npmCommand("test", "Runs the quick checks, and stops after one that fails.")
	.option("--all", "run every check")
	.addOption(new Option("--only <steps...>", "run only these steps of --all").choices(choices))
	.addOption(
		new Option("--from <step>", "run this step of --all, and those after it").choices(choices).conflicts("only"),
	)
	.addHelpText("after", `\nSteps:\n${steps.map(({ name, title }) => `  ${name.padEnd(18)}${title}`).join("\n")}`)
	.parse()
	.opts<{ all?: boolean; from?: string; only?: string[] }>();

onEnding((signal) => process.exit(endingCode(signal)));
const phases = all || from || only ? ALL : QUICK;
const names =
	only ??
	stepsOf(phases)
		.map(({ name }) => name)
		.slice(choices.indexOf(from ?? choices[0]));
const { failed, left, passed } = await runSteps(phases, names, console.log);
console.log(`The steps took ${(process.uptime() / 60).toFixed(1)} minutes.`);
if (phases === ALL && left.size > 0)
	console.log(`To run what has not passed yet: npm test -- --only ${[...left].join(" ")}`);
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
