/** `npm test`: runs the checks of the project. It prints one line for each, and a last line with the number of tests. */
import { spawnSync } from "node:child_process";
import { Option } from "commander";
import { endingCode, onEnding } from "../../host/system/ending";
import { npmCommand } from "../../host/terminal/npm-command";
import { runSteps, stepsOf } from "./test/schedule";
import { allPhases, IN_ARCHIVE, QUICK } from "./test/steps";

/** Installs what only `--all` needs. That happens before the steps, which have no terminal for sudo's question. */
function setUpFor(names: readonly string[]): void {
	const extras = ["browser", "riscv"].filter((name) => names.includes(name));
	for (const words of [[], ...extras.map((name) => [`--${name}`])]) {
		const { status } = spawnSync(process.execPath, ["host/build/setup.mjs", ...words], { stdio: "inherit" });
		if (status !== 0) process.exit(status ?? 1);
	}
}

const steps = stepsOf(allPhases(false));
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
const isQuick = !(all || from || only);
const names = isQuick
	? stepsOf(QUICK).map(({ name }) => name)
	: (only ?? choices.slice(choices.indexOf(from ?? choices[0])));
const phases = isQuick ? QUICK : allPhases(names.includes(IN_ARCHIVE.name));
if (!isQuick) setUpFor(names);
const { failed, left, passed } = await runSteps(phases, names, console.log);
console.log(`The steps took ${(process.uptime() / 60).toFixed(1)} minutes.`);
if (!isQuick && left.size > 0) console.log(`To run what has not passed yet: npm test -- --only ${[...left].join(" ")}`);
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
