/** `npm run check -- site`: draws whole sites, and checks their promises. */

import { npmCommand } from "../../host/terminal/npm-command";
import { duration } from "../../host/testing/faults/duration";
import { KNOWN_FAULTS, MENDED_CAUSES } from "./known-faults";
import { drawPlan } from "./plan";
import { runSite } from "./run";
import { sweep } from "./sweep";

/** Holds the sites to all promises, until each known fault has shown itself. A failure counts if its cause alone makes it. */
async function findKnown(first: number, seeds: number): Promise<void> {
	const missing = new Set(KNOWN_FAULTS);
	for (let seed = first; seed < first + seeds && missing.size > 0; seed++) {
		const failureWith = async (...faults: typeof KNOWN_FAULTS) =>
			(await runSite(drawPlan(seed, [...MENDED_CAUSES, ...faults.map(({ cause }) => cause)]))).failure;
		const found = await failureWith(...missing);
		if (!found || (await failureWith())) continue;
		for (const fault of missing) {
			const failure = fault.promise === found.promise ? await failureWith(fault) : undefined;
			if (failure?.promise !== fault.promise) continue;
			console.log(`${fault.row}, ${fault.cause}: ${failure.report.split("\n")[0]}`);
			missing.delete(fault);
		}
	}
	for (const { cause, row } of missing) console.log(`${row}, ${cause}: not found`);
	if (missing.size > 0) process.exitCode = 1;
}

const { known, log, seed, seeds } = npmCommand(
	"check -- site",
	"Runs whole sites in a world that misbehaves, and checks their promises.",
)
	.option("--seeds <count>", "how many seeds", Number, 500)
	.option("--seed <number>", "the first one", Number, 1)
	.option("--log", "print the faults, the posts and the boards' lines")
	.option("--known", "look for the known faults, whose causes are otherwise left out")
	.parse()
	.opts<{ known?: boolean; log?: boolean; seed: number; seeds: number }>();

if (known) await findKnown(seed, seeds);
else {
	const { failures, sum } = await sweep((each) => drawPlan(each, MENDED_CAUSES), seed, seeds, log);
	console.log(`${failures} of ${seeds} seeds have failed, in ${duration(sum("simulatedMs"))} of simulated time`);
	if (failures > 0) console.log("Repeat one with: npm run check -- site --seeds 1 --log --seed NUMBER");
}
