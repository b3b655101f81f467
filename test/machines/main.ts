/** `npm run check -- machines`: the long form of the seeded tests of rest times, ages and fair shares. */
import { Option } from "commander";
import { npmCommand } from "../../host/terminal/npm-command";
import { tryMixedFuse } from "../release/takeover/mixed-fuse";
import { tryColdRoom } from "./cold-room";
import { tryFuse } from "./fuse";

const CASES: Record<string, { seeds: number; run(seed: number): Promise<Record<string, number>> }> = {
	"cold-room": { seeds: 2000, run: tryColdRoom },
	fuse: { seeds: 2000, run: tryFuse },
	"mixed-fuse": { seeds: 500, run: tryMixedFuse },
};

const options = npmCommand("check -- machines", "Drives modelled machines on simulated boards, under faults.")
	.addOption(new Option("--only <cases...>", "only these cases").choices(Object.keys(CASES)))
	.option("--seeds <count>", "how many seeds for each case", Number)
	.option("--seed <number>", "the first one", Number, 1)
	.parse()
	.opts<{ only?: string[]; seeds?: number; seed: number }>();

for (const name of options.only ?? Object.keys(CASES)) {
	const { seed: first, seeds = CASES[name].seeds } = options;
	const sums: Record<string, number> = {};
	let failures = 0;
	for (let seed = first; seed < first + seeds; seed++)
		try {
			for (const [figure, value] of Object.entries(await CASES[name].run(seed)))
				sums[figure] = (sums[figure] ?? 0) + value;
		} catch (error) {
			console.log(`${name}, seed ${seed}: ${(error as Error).message}`);
			failures++;
		}
	const means = Object.entries(sums).map(([figure, sum]) => `${figure} ${Math.round(sum / (seeds - failures))}`);
	console.log(`${name}: ${failures} of ${seeds} seeds have failed; on average: ${means.join(", ")}`);
	if (failures > 0) process.exitCode = 1;
}
