/** `npm test`: runs the checks of the project. It prints one line for each, and a last line with the number of tests. */
import { spawnSync } from "node:child_process";
import { Option } from "commander";
import { endingCode, onEnding } from "../../host/system/ending.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { runStages } from "./test/schedule.ts";
import { ALL, QUICK } from "./test/steps.ts";

/** Installs what only `--all` needs. That happens before the steps, which have no terminal for sudo's question. */
function setUp(): void {
	for (const words of [[], ["--browser"], ["--riscv"]]) {
		const { status } = spawnSync(process.execPath, ["host/build/setup.mjs", ...words], { stdio: "inherit" });
		if (status !== 0) process.exit(status ?? 1);
	}
}

const steps = ALL.flat();
const { all, only } = npmCommand("test", "Runs the quick checks, and stops after one that fails.")
	.option("--all", "run every step, as CI does")
	.addOption(new Option("--only <steps...>", "run only these steps of --all").choices(steps.map(({ name }) => name)))
	.addHelpText("after", `\nSteps:\n${steps.map(({ name, title }) => `  ${name.padEnd(18)}${title}`).join("\n")}`)
	.parse()
	.opts<{ all?: boolean; only?: string[] }>();

onEnding((signal) => process.exit(endingCode(signal)));
const isQuick = !(all || only);
if (!isQuick) setUp();
const stages = isQuick ? QUICK : ALL.map((stage) => stage.filter(({ name }) => only?.includes(name) ?? true));
const { failed, left, passed } = await runStages(stages, console.log);
console.log(`The steps took ${(process.uptime() / 60).toFixed(1)} minutes.`);
if (!isQuick && left.size > 0) console.log(`To run what has not passed yet: npm test -- --only ${[...left].join(" ")}`);
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
