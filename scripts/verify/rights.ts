/** `npm run check -- rights`: long runs of the simulator with users, and with clients that vanish (docs/internals/simulator.md). */
import { Command } from "commander";
import { integer } from "../../host/terminal/parse.ts";
import { NODE_CIPHER } from "../../platform/node/drivers/cipher.ts";
import { runCrowd } from "../../sim/rights/crowd.ts";
import { tryRights } from "../../sim/rights/trial.ts";

const COUNT = integer(0, 1e9);
const { clients, from, seeds } = new Command("rights")
	.option("--from <seed>", "the first seed", COUNT, 1)
	.option("--seeds <n>", "seeds with several users", COUNT, 200)
	.option("--clients <n>", "clients that write once and vanish, in each of two clusters", COUNT, 0)
	.parse()
	.opts<{ clients: number; from: number; seeds: number }>();

const totals: { [name: string]: number } = {};
for (let seed = from; seed < from + seeds; seed++) {
	try {
		for (const [name, count] of Object.entries(tryRights(seed, NODE_CIPHER)))
			totals[name] = (totals[name] ?? 0) + count;
	} catch (error) {
		console.log(`seed ${seed}: ${error instanceof Error ? error.message : error}`);
		process.exitCode = 1;
	}
}
if (seeds > 0) console.log(`${seeds} seeds: ${JSON.stringify(totals)}`);

const BUSY = { atOnce: 8, residents: 4, pauseMs: 200, network: { duplicatePermille: 20, lossPermille: 2 } };
if (clients > 0) {
	console.log(`idle: ${JSON.stringify(runCrowd({ clients }))}`);
	console.log(`busy: ${JSON.stringify(runCrowd({ clients, ...BUSY }))}`);
}
