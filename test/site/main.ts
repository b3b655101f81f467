/** `npm run check -- site`: draws whole sites, and checks their promises. */
import { availableParallelism } from "node:os";
import { Option } from "commander";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { duration } from "../../host/testing/faults/duration.ts";
import { checkOut } from "../release/builds.ts";
import { AIMS } from "./aims.ts";
import { drawLife, drawSweep } from "./plan.ts";
import { seedsFrom, sweep } from "./sweep.ts";

const { aim, commit, jobs, log, machines, mixed, nights, seed, seeds } = npmCommand(
	"check -- site",
	"Runs whole sites in a world that misbehaves, and checks their promises.",
)
	.option("--seeds <count>", "how many seeds", Number, 500)
	.option("--seed <number>", "the first one", Number, 1)
	.option("--nights", "take only the seeds that draw a bad night")
	.option("--mixed", "take only the seeds that draw boards of the last release")
	.option("--machines", "take only the seeds that draw a boiler or a mixer")
	.addOption(
		new Option("--aim <name>", "draw sites that aim many faults at one feature")
			.choices(Object.keys(AIMS))
			.conflicts(["nights", "mixed", "machines"]),
	)
	.option("--commit <hash>", "run the firmware of this commit instead of today's")
	.option("--jobs <count>", "how many processes", Number, availableParallelism())
	.option("--log", "print the faults, the posts and the boards' lines")
	.parse()
	.opts<
		{ aim?: keyof typeof AIMS; commit?: string } & Record<"jobs" | "seed" | "seeds", number> &
			Partial<Record<"log" | "machines" | "mixed" | "nights", true>>
	>();

function isTaken(each: number): boolean {
	const { boiler, mixer, night, old } = drawLife(each);
	return Boolean((!nights || night) && (!mixed || old) && (!machines || boiler || mixer));
}

const { failures, procedures, sum } = await sweep(aim ? AIMS[aim] : drawSweep, seedsFrom(seed, seeds, isTaken), {
	isLoud: log === true,
	jobs,
	sources: commit && checkOut(commit),
});
const counts = [...new Set(procedures)]
	.sort()
	.map((name) => `${name} ${procedures.filter((one) => one === name).length}`);
console.log(`The operator's procedures: ${counts.join(", ") || "none"}`);
console.log(`Bad nights took ${Math.round((100 * sum("nightMs")) / sum("simulatedMs")) || 0} % of the simulated time`);
console.log(`${failures} of ${seeds} seeds have failed, in ${duration(sum("simulatedMs"))} of simulated time`);
if (failures > 0)
	console.log(`Repeat one with: npm run check -- site${aim ? ` --aim ${aim}` : ""} --seeds 1 --log --seed NUMBER`);
