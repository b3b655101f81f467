/** `npm run check -- soak`: five emulated boards serve their clients under a menu of faults. */
import { randomInt } from "node:crypto";
import { Option } from "commander";
import { PROFILE_M } from "../../core/limits.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import { Random } from "../../sim/random.ts";
import { expectNothingAllocated } from "../harness/allocation.ts";
import { runProgram } from "../harness/boards/program.ts";
import type { Setup } from "./soak/load.ts";
import { expectRest } from "./soak/members.ts";
import { arePlain, type FaultName, faultsFor, MENU } from "./soak/menu.ts";
import { soak, withBoardsOf } from "./soak/run.ts";

interface Options extends Pick<Setup, "profile" | "seed"> {
	readonly only?: FaultName[];
	readonly minutes: number;
	readonly key?: true;
	readonly pause: number;
	readonly brief?: true;
}

const SEED_MAX = 0xffffffff;

/** Each fault once, and again in another order until the time is over. */
function* rounds(faults: readonly FaultName[], minutes: number, random: Random): Generator<FaultName> {
	const endMs = performance.now() + 60_000 * minutes;
	do yield* random.shuffle([...faults]);
	while (performance.now() < endMs);
}

const command = npmCommand(
	"check -- soak",
	"Runs five boards under load and faults, and checks that nothing is lost. It judges times, so use a quiet computer.",
)
	.addOption(new Option("--only <faults...>", "instead of all that fit the boards").choices(Object.keys(MENU)))
	.option("--minutes <n>", "repeat the faults for so long; each happens at least once", integer(0, 1_000_000), 0)
	.addOption(new Option("--profile <name>", "A has the journal of 448 KiB").choices(["A", "M", "F"]).default("M"))
	.option("--key", "the cluster has a key, which updates and forgeries need")
	.option("--pause <ms>", "how long each of the eight writers waits after a write", integer(0, 1000), 0)
	.option("--brief", "make each fault short, and do not judge the throughput")
	.option("--seed <n>", "decides the faults", integer(0, SEED_MAX), randomInt(SEED_MAX));

await runProgram<Options>(command, async ({ brief, key, minutes, only, pause, profile, seed }, say) => {
	const setup = { profile, seed, hasKey: key === true, pauseMs: pause, isBrief: brief === true };
	const fitting = faultsFor(setup);
	const unfit = only?.find((name) => !fitting.includes(name));
	if (unfit) command.error(`error: ${unfit} needs another --profile or --key. These boards take ${fitting.join(", ")}`);
	say(`seed ${seed}`);
	return withBoardsOf(setup, async (boards) => {
		const report = await soak(boards, setup, rounds(only ?? fitting, minutes, new Random(seed)), say);
		say(`No write was lost, and none happened twice: ${JSON.stringify(report)}`);
		if (arePlain(setup)) {
			await expectNothingAllocated(boards, 2 * PROFILE_M.snapshotEvery);
			await expectRest(boards);
			say("The boards still allocate nothing, and rest when they are told to.");
		}
		return report;
	});
});
