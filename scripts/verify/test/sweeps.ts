/** The steps of `npm test -- --all` that try something new after each change of the source that they run. */
import { firstSeedOf, SIMULATED_BOARDS, SIMULATOR } from "../source-hash.ts";

const FIRST_SEED = firstSeedOf(SIMULATOR);
const FIRST_SITE = firstSeedOf([...SIMULATED_BOARDS, "host", "test/site"]);

const script = (name: string, words: string) => `node scripts/verify/${name}.ts ${words}`.split(" ");

/** @param skipped seeds of the other steps, because an option changes only a part of what a seed draws */
function seeds(name: string, skipped: number, count: number, what: string, ...options: string[]) {
	const from = FIRST_SEED + skipped;
	const command = [...script("sim", `--from ${from} --seeds ${count}`), ...options];
	return { name, title: `${count} seeds from ${from}: ${what}`, command };
}

export const SWEEPS: readonly { name: string; title: string; command: readonly string[] }[] = [
	seeds("seeds", 0, 1200, "clusters under faults"),
	seeds("seeds-engines", 1200, 500, "some members keep their keys on flash", "--engines"),
	seeds("seeds-hints", 1700, 150, "with all rules that move the leadership", "--hints"),
	seeds("seeds-sealed", 1850, 150, "clusters with a key, and an attacker", "--sealed"),
	{
		name: "sites",
		title: `120 seeds from ${FIRST_SITE}: whole sites keep their promises`,
		command: `node test/site/main.ts --seed ${FIRST_SITE} --seeds 120`.split(" "),
	},
	{
		name: "mutants",
		title: "the scenarios and tests of core/raft notice its mutants, as many as one minute allows",
		command: script(
			"mutants",
			`--folder core/raft --stages scenarios,tests --budget 1 --sample ${firstSeedOf([...SIMULATOR, "test/core", "test/scenarios"])}`,
		),
	},
];
