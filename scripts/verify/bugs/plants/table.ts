/** `npm run check -- bugs --plants`: prints which mistakes of three plants a test with `thorough: "all"` finds. */
import { RuleBroken, tryQuietly } from "../../../../host/testing/faults/try-faults";
import { MISTAKES } from "./mistakes";
import { type Plant, plantOptions } from "./tests";

/** @returns the failure, or null */
function attempt(plant: Plant, mistake?: string): Promise<RuleBroken | null> {
	return tryQuietly(plantOptions(plant, mistake), false).then(
		() => null,
		(error) => (error instanceof RuleBroken ? error : Promise.reject(error)),
	);
}

/** @returns false if a mistake has passed, or a correct program has failed */
export async function printPlants(only: string): Promise<boolean> {
	let isRight = true;
	console.log("| the program | its test |\n|---|---|");
	for (const plant of Object.keys(MISTAKES) as Plant[])
		for (const mistake of [...MISTAKES[plant], undefined]) {
			const name = `${plant} ${mistake ?? "is correct"}`;
			if (!name.includes(only)) continue;
			const failure = await attempt(plant, mistake);
			console.log(`| ${name} | ${failure?.message.split("\n")[0].slice(0, 80) ?? "passes"} |`);
			if (failure && !mistake) console.error(failure.message);
			isRight &&= Boolean(failure) === Boolean(mistake);
		}
	return isRight;
}
