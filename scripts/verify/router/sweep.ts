/** `npm run check -- router`: prints the figures of docs/internals/spare-path.md, and fails if the pump stops too often. */
import { Option } from "commander";
import { npmCommand } from "../../../host/terminal/npm-command.ts";
import { HOUR_MS, seconds } from "../../../host/testing/faults/duration.ts";
import { blockage, otherChannel, outage, powerCut, randomFault, type Setup } from "./outages.ts";
import { bothRouters, oneCable, prepared, wrongPassword } from "./replacement.ts";

type Times = Readonly<Record<string, number>>;

interface Case {
	/** For each size of the cluster. */
	readonly seeds: number;
	/** The least share of the seeds in which the pump must never stop. */
	readonly unstopped?: number;
	run(setup: Setup): Promise<Times>;
}

const CASES: Readonly<Record<string, Case>> = {
	"no-spare": { seeds: 20, run: (setup) => outage({ ...setup, hasSpare: false }) },
	minute: { seeds: 100, unstopped: 0.95, run: outage },
	writes: { seeds: 100, unstopped: 0.98, run: (setup) => outage({ ...setup, writeMs: 1000 }) },
	"new-channel": { seeds: 100, unstopped: 0.9, run: (setup) => outage(setup, otherChannel(setup.seed)) },
	elsewhere: { seeds: 100, run: (setup) => outage({ ...setup, channel: otherChannel(setup.seed) }) },
	late: { seeds: 20, run: (setup) => outage({ ...setup, channel: otherChannel(setup.seed), lateMs: 6000 }) },
	blockage: { seeds: 20, unstopped: 0.95, run: blockage },
	hour: { seeds: 3, run: (setup) => outage(setup, undefined, HOUR_MS) },
	"power-cut": { seeds: 50, run: powerCut },
	"new-router": { seeds: 10, unstopped: 0.8, run: prepared },
	"new-router-no-spare": { seeds: 10, run: (setup) => prepared({ ...setup, hasSpare: false }) },
	"new-password": { seeds: 10, unstopped: 0.8, run: (setup) => prepared(setup, "test") },
	"one-cable": { seeds: 10, unstopped: 0.8, run: oneCable },
	"wrong-password": { seeds: 10, unstopped: 0.8, run: wrongPassword },
	"both-routers": { seeds: 10, run: bothRouters },
	faults: { seeds: 1000, run: randomFault },
};

const LABELS = Object.freeze({
	stoppedMs: "without a pump",
	startMs: "from the boot to the pump",
	takeoverMs: "from the holder's death to the next pump",
	joinMs: "from the router's return to the last join",
	writeMs: "from a client's boot to its write",
});

function printTimes(results: readonly Times[]): void {
	for (const [name, label] of Object.entries(LABELS)) {
		const times = results.flatMap((result) => result[name] ?? []).sort((one, other) => one - other);
		if (times.length > 0)
			console.log(`  ${label}: median ${seconds(times[times.length >> 1])}, worst ${seconds(Math.max(...times))}`);
	}
}

async function sweep(name: string, boards: number): Promise<void> {
	const { run, unstopped = 0 } = CASES[name];
	const { log, loss, seed: first, seeds = CASES[name].seeds } = options;
	const results: Times[] = [];
	const stopped: number[] = [];
	for (let seed = first; seed < first + seeds; seed++)
		try {
			const times = await run({ seed, boards, loss, ...(log ? { log: console.log } : {}) });
			results.push(times);
			if (times["stoppedMs"] > 0) stopped.push(seed);
		} catch (error) {
			console.log(`seed ${seed}: ${(error as Error).message}`);
		}
	console.log(`${name}, ${boards} boards: ${seeds - results.length} of ${seeds} seeds have failed`);
	if (stopped.length > 0) console.log(`  the pump stopped in ${stopped.length}, first in ${stopped.slice(0, 5)}`);
	printTimes(results);
	if (results.length < seeds || seeds - stopped.length < unstopped * seeds) process.exitCode = 1;
}

const options = npmCommand("check -- router", "Runs the pump on simulated boards whose router fails.")
	.addOption(new Option("--only <cases...>", "only these cases").choices(Object.keys(CASES)))
	.option("--boards <count>", "only this size of the cluster, instead of 3 and 5", Number)
	.option("--seeds <count>", "how many seeds for each case and size", Number)
	.option("--seed <number>", "the first one", Number, 1)
	.option("--loss <share>", "the loss between two boards", Number, 0.05)
	.option("--log", "print the boards' lines")
	.parse()
	.opts<{ only?: string[]; boards?: number; seeds?: number; seed: number; loss: number; log?: boolean }>();
for (const name of options.only ?? Object.keys(CASES))
	for (const boards of options.boards ? [options.boards] : [3, 5]) await sweep(name, boards);
