/** `npm run check -- site-comparison`: runs the same bad nights with the last release and with today's firmware. */
import { availableParallelism } from "node:os";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { checkOut } from "../release/builds.ts";
import { LAST_RELEASE } from "../stored/releases.ts";
import { setbacks } from "./comparison.ts";
import { drawNightPlan, NIGHT_EVERY } from "./plan.ts";
import { forEachSeed, seedsFrom } from "./sweep.ts";

const { commit, jobs, log, seed, seeds } = npmCommand(
	"check -- site-comparison",
	"Runs the same site and program with the last release and with a later firmware, and reports where that is clearly worse.",
)
	.option("--commit <hash>", "the later firmware, if it is not today's")
	.option("--seeds <count>", "how many nights", Number, 20)
	.option("--seed <number>", "the first one", Number, 1)
	.option("--jobs <count>", "how many processes", Number, availableParallelism())
	.option("--log", "print the faults, the posts and the boards' lines of both runs")
	.parse()
	.opts<{ commit?: string; jobs: number; log?: boolean; seed: number; seeds: number }>();

let worse = 0;
await forEachSeed(seedsFrom(seed, seeds), log ? 1 : jobs, async (each, run) => {
	const plan = { ...drawNightPlan(NIGHT_EVERY * each), old: undefined };
	const options = { onlyMeasures: true, log: log ? console.log : undefined };
	const before = await run(plan, { ...options, sources: checkOut(LAST_RELEASE.commit) });
	const after = await run(plan, { ...options, sources: commit && checkOut(commit) });
	const failure = before.failure ?? after.failure;
	const lines = failure ? [failure.report] : [...setbacks(plan, before, after)].map((line) => `seed ${each}: ${line}`);
	if (lines.length === 0) return;
	console.log(`${lines.join("\n")}\nThe night: ${JSON.stringify(plan.night)}`);
	worse++;
	process.exitCode = 1;
});
console.log(`${worse} of ${seeds} nights are clearly worse than with ${LAST_RELEASE.version}`);
