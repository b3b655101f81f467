/** `npm run check -- adoptions`: many runs of `balsa adopt` under faults (esp32/set-up.ts). */
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import { buildPtyTool } from "../harness/esp32/cable.ts";
import { setUp } from "../harness/esp32/set-up.ts";

const { count, first, jobs } = npmCommand(
	"check -- adoptions",
	"Adopts five simulated ESP32 boards over pseudo-terminals that damage bytes and are unplugged, many times.",
)
	.option("--count <n>", "number of set-ups", integer(1, 1e6), 1000)
	.option("--first <seed>", "seed of the first one", integer(1, 1e9), 1)
	.option("--jobs <n>", "set-ups at the same time", integer(1, 32), 4)
	.parse()
	.opts<{ count: number; first: number; jobs: number }>();

const totals = new Map<string, number>();
let begun = 0;
let failed = 0;

async function work(): Promise<void> {
	while (begun < count) {
		const seed = first + begun++;
		if (begun % 50 === 0) console.error(`${begun} of ${count}`);
		try {
			for (const [name, times] of await setUp(seed)) totals.set(name, (totals.get(name) ?? 0) + times);
		} catch (error) {
			failed++;
			console.error(`seed ${seed}: ${error}`);
		}
	}
}

// Once, before the jobs would all write the same file.
await buildPtyTool();
await Promise.all(Array.from({ length: jobs }, work));
for (const [name, times] of [...totals].sort()) console.log(`${String(times).padStart(7)}  ${name}`);
console.log(`${count - failed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
