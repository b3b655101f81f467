/** `npm run check -- bugs --plants`: prints which mistakes of three plants `tryFaults` finds. */
import { RuleBroken, tryQuietly } from "../../../../host/testing/faults/try-faults.ts";
import { MISTAKES } from "./mistakes.ts";
import { type Plant, plantOptions } from "./tests.ts";

/** The test of the cold room has no `date`, and misses the mistake at 02:00. */
const MISSES_MAX = 1;

/** @returns the failure, or null */
function attempt(plant: Plant, mistake?: string): Promise<RuleBroken | null> {
	return tryQuietly(plantOptions(plant, mistake), false).then(
		() => null,
		(error) => (error instanceof RuleBroken ? error : Promise.reject(error)),
	);
}

/** @returns false if too many mistakes have passed, or a correct program has failed */
export async function printPlants(only: string): Promise<boolean> {
	const wrong = { misses: 0, failures: 0 };
	console.log("| the program | its test |\n|---|---|");
	for (const plant of Object.keys(MISTAKES) as Plant[])
		for (const mistake of [...MISTAKES[plant], undefined]) {
			const name = `${plant} ${mistake ?? "is correct"}`;
			if (!name.includes(only)) continue;
			const failure = await attempt(plant, mistake);
			console.log(`| ${name} | ${failure?.message.split("\n")[0].slice(0, 80) ?? "passes"} |`);
			if (failure && !mistake) console.error(failure.message);
			if (Boolean(failure) !== Boolean(mistake)) wrong[mistake ? "misses" : "failures"]++;
		}
	return wrong.misses <= MISSES_MAX && wrong.failures === 0;
}
