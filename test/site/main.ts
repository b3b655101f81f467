/** `npm run check -- site`: draws whole sites, and checks their promises. */

import { npmCommand } from "../../host/terminal/npm-command";
import { duration } from "../../host/testing/faults/duration";
import { drawLife } from "./plan";
import { sweep } from "./sweep";

const { log, seed, seeds } = npmCommand(
	"check -- site",
	"Runs whole sites in a world that misbehaves, and checks their promises.",
)
	.option("--seeds <count>", "how many seeds", Number, 500)
	.option("--seed <number>", "the first one", Number, 1)
	.option("--log", "print the faults, the posts and the boards' lines")
	.parse()
	.opts<{ log?: boolean; seed: number; seeds: number }>();

const { failures, procedures, sum } = await sweep(drawLife, seed, seeds, log);
const counts = [...new Set(procedures)]
	.sort()
	.map((name) => `${name} ${procedures.filter((one) => one === name).length}`);
console.log(`The operator's procedures: ${counts.join(", ") || "none"}`);
console.log(`${failures} of ${seeds} seeds have failed, in ${duration(sum("simulatedMs"))} of simulated time`);
if (failures > 0) console.log("Repeat one with: npm run check -- site --seeds 1 --log --seed NUMBER");
