/** `npm run check -- site-comparison`: runs the same bad nights with a release and with today's firmware. */
import { availableParallelism } from "node:os";
import { Option } from "commander";
import { PROBLEMS_LEVEL } from "../../core/level";
import { npmCommand } from "../../host/terminal/npm-command";
import { checkOut } from "../release/builds";
import { LAST_RELEASE, RELEASES, releaseOf } from "../release/released";
import { drawCommonNight, setbacks } from "./comparison";
import { forEachSeed, seedsFrom } from "./sweep";

const VERSIONS = RELEASES.filter(({ level }) => level >= PROBLEMS_LEVEL).map(({ version }) => version);

const { commit, jobs, log, release, seed, seeds } = npmCommand(
	"check -- site-comparison",
	"Runs the same site, program and level with two firmwares, and reports where the later one is clearly worse.",
)
	.addOption(new Option("--release <version>", "the earlier firmware").choices(VERSIONS).default(LAST_RELEASE.version))
	.option("--commit <hash>", "the later firmware, if it is not today's")
	.option("--seeds <count>", "how many nights", Number, 20)
	.option("--seed <number>", "the first one", Number, 1)
	.option("--jobs <count>", "how many processes", Number, availableParallelism())
	.option("--log", "print the faults, the posts and the boards' lines of both runs")
	.parse()
	.opts<{ commit?: string; jobs: number; log?: boolean; release: string; seed: number; seeds: number }>();

const earlier = releaseOf(release);
let worse = 0;
await forEachSeed(seedsFrom(seed, seeds), log ? 1 : jobs, async (each, run) => {
	const plan = drawCommonNight(each, earlier.level);
	const options = { onlyMeasures: true, log: log ? console.log : undefined };
	const before = await run(plan, { ...options, sources: checkOut(earlier.commit) });
	const after = await run(plan, { ...options, sources: commit && checkOut(commit) });
	const failure = before.failure ?? after.failure;
	const lines = failure ? [failure.report] : [...setbacks(plan, before, after)].map((line) => `seed ${each}: ${line}`);
	if (lines.length === 0) return;
	console.log(`${lines.join("\n")}\nThe night: ${JSON.stringify(plan.night)}`);
	worse++;
	process.exitCode = 1;
});
console.log(`${worse} of ${seeds} nights are clearly worse than with ${release}`);
