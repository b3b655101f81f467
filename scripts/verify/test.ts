/** `npm test`: runs the checks of the project. It prints one line for each, and a last line with the number of tests. */
import { spawnSync } from "node:child_process";
import { Option } from "commander";
import { endingCode, onEnding } from "../../host/system/ending.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { firstSeedOf, SIMULATED_BOARDS } from "./source-hash.ts";
import { outOfTurn, wholeInQuick } from "./test/files.ts";
import { runSteps, stepsOf } from "./test/schedule.ts";
import { allPhases, QUICK } from "./test/steps.ts";

/** By option of the set-up: the steps that need what it installs. */
const EXTRAS = {
	"--browser": ["browser", "host", "boards"],
	"--riscv": ["riscv", "host", "boards", "check-riscv"],
};

/** Installs what only `--all` needs. That happens before the steps, which have no terminal for sudo's question. */
function setUpFor(names: readonly string[]): void {
	const extras = Object.entries(EXTRAS).filter(([, users]) => users.some((name) => names.includes(name)));
	for (const words of [[], ...extras.map(([option]) => [option])]) {
		const { status } = spawnSync(process.execPath, ["host/build/setup.mjs", ...words], { stdio: "inherit" });
		if (status !== 0) process.exit(status ?? 1);
	}
}

/** @returns the files that the step "quick" runs whole, and the slow ones whose turn it is not */
function leftOutOfAll(): string[] {
	const waiting = outOfTurn(firstSeedOf([...SIMULATED_BOARDS, "host"]));
	const command = "npm test -- --only host boards simulator";
	console.log(`${waiting.length} slow files wait for their turn. \`${command}\` includes them.`);
	return [...wholeInQuick(), ...waiting];
}

const steps = stepsOf(allPhases());
const choices = steps.map(({ name }) => name);

const { all, from, only } = npmCommand("test", "Runs the quick checks, and stops after one that fails.")
	.option("--all", "run every step; the slowest files take turns, unless --only or --from names their step")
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
const phases = isQuick ? QUICK : allPhases(from || only ? [] : leftOutOfAll());
if (!isQuick) setUpFor(names);
const { failed, left, passed } = await runSteps(phases, names, console.log);
console.log(`The steps took ${(process.uptime() / 60).toFixed(1)} minutes.`);
if (!isQuick && left.size > 0) console.log(`To run what has not passed yet: npm test -- --only ${[...left].join(" ")}`);
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
