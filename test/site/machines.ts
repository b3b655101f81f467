/** `npm run check -- machines`: sites that are aimed at rest times, ages and fair shares. */
import { Option } from "commander";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { AIMS } from "./aims.ts";
import { seedsFrom, sweep } from "./sweep.ts";

const CASES = {
	"cold-room": { seeds: 2000, figures: ["starts", "knownAges"] },
	fuse: { seeds: 2000, figures: ["amperes"] },
	"mixed-fuse": { seeds: 500, figures: ["amperes"] },
} as const;
const NAMES = Object.keys(CASES) as (keyof typeof CASES)[];

const options = npmCommand("check -- machines", "Drives modelled machines on simulated boards, under faults.")
	.addOption(new Option("--only <cases...>", "only these cases").choices(NAMES))
	.option("--seeds <count>", "how many seeds for each case", Number)
	.option("--seed <number>", "the first one", Number, 1)
	.parse()
	.opts<{ only?: typeof NAMES; seeds?: number; seed: number }>();

for (const name of options.only ?? NAMES) {
	const { seed, seeds = CASES[name].seeds } = options;
	const { failures, sum } = await sweep(AIMS[name], seedsFrom(seed, seeds));
	const means = CASES[name].figures.map((figure) => `${figure} ${Math.round(sum(figure) / seeds)}`);
	console.log(`${name}: ${failures} of ${seeds} seeds have failed; on average: ${means.join(", ")}`);
}
