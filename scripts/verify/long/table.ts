/** The long checks. docs/evidence.md says what each one shows, in a row with its name. */
import { readdirSync } from "node:fs";
import { ROOT } from "../../../host/paths";
import { SIMULATED_BOARDS } from "../source-hash";
import { type Readers, readersOf } from "./covered";

/** A check's part in the large run. `seeds`, `minutes` and `command` are those of one portion. */
interface Large {
	readonly portions: number;
	readonly seeds: number;
	readonly minutes: number;
	readonly command: (seed: number, seeds: number) => string;
}

export interface LongCheck {
	readonly name: string;
	/** An estimate: of processor time if the check only computes, and otherwise by the clock. */
	readonly minutes: number;
	/** A line for the shell. A check that demands a rare event or a share of its runs ignores the seed. */
	readonly command: (seed: number) => string;
	readonly readers: Readers;
	readonly large?: Large | undefined;
	/** Files and folders. A module that is named here also stands for all that it imports. */
	readonly sources: readonly string[];
	/** True if it has limits by the clock, so that no other check may run beside it. */
	readonly isTimed?: boolean;
	readonly needsSdk?: boolean;
}

type Kind = Omit<LongCheck, "name" | "minutes" | "command" | "readers">;

/** What decides how any check runs. */
const TOOLS = ["package.json", "package-lock.json", "tsconfig.json", "scripts/check.mjs"];
const MANIFESTS = readdirSync(ROOT).filter((name) => /^manifest.*\.json$/.test(name));
/** Builds and commands read these as files, so imports do not show them. */
const PRODUCT = [...SIMULATED_BOARDS, ...MANIFESTS, "host", "examples", "scripts/harness", "scripts/verify/firmware"];

const verify = (...names: string[]) => names.map((name) => `scripts/verify/${name}`);
const computing = (...sources: string[]): Kind => ({ sources: [...TOOLS, ...sources] });
const simulated = (...sources: string[]) => computing(...SIMULATED_BOARDS, ...MANIFESTS, "examples", ...sources);
const built = (...sources: string[]) => computing(...PRODUCT, ...sources);
const timed = (...sources: string[]): Kind => ({ ...built(...sources), isTimed: true });
const withSdk = (kind: Kind): Kind => ({ ...kind, needsSdk: true });

const SIM = computing(...verify("sim.ts", "sim/worker.ts", "sim"));
const SITE = simulated("test/site/main.ts", "test/site");
const ROUTER = simulated(...verify("router/sweep.ts"));
const MUTANTS = verify("mutants.ts", "mutants");
const BUNDLER = ["scripts/build/run-bundled.mjs", "host/build/for-node.mjs"];
const SIM_XS = built(...verify("sim-xs.ts", "sim-xs"), "test/xs");
const PROCESSORS = [
	"test/processors",
	"test/processors/check.test.ts",
	"test/host/build/translator",
	...verify("sim-xs"),
];
const CHAOS = timed(...verify("chaos.ts"));
const UPDATES = timed(...verify("updates.ts"));

const LARGE: Readonly<Record<string, Large>> = {
	site: {
		portions: 10,
		seeds: 200,
		minutes: 10,
		// The portions already share the cores, and each further process must warm up.
		command: (seed, seeds) => `npm run check -- site --jobs 1 --seed ${seed} --seeds ${seeds}`,
	},
	takeover: {
		portions: 10,
		seeds: 100,
		minutes: 3,
		command: (seed, seeds) => `npm run check -- takeover --safety --seed ${seed} --seeds ${seeds}`,
	},
	sim: {
		portions: 10,
		seeds: 1000,
		minutes: 3,
		command: (seed, seeds) => `npm run sim -- --from ${seed} --seeds ${seeds}`,
	},
	"sim-engines": {
		portions: 10,
		seeds: 1000,
		minutes: 4,
		command: (seed, seeds) => `npm run sim -- --engines --from ${seed + 20_000} --seeds ${seeds}`,
	},
	soak: {
		portions: 1,
		seeds: 1,
		minutes: 61,
		command: (seed) => `npm run check -- soak --seed ${seed} --hours 1 --pause 200`,
	},
};

function check(name: string, minutes: number, kind: Kind, words: LongCheck["command"]): LongCheck {
	const command = (seed: number) => `npm run check -- ${words(seed)}`;
	return { name, minutes, ...kind, command, readers: readersOf(words(0)), large: LARGE[name] };
}

function sim(name: string, minutes: number, words: LongCheck["command"]): LongCheck {
	const command = (seed: number) => `npm run sim -- ${words(seed)}`;
	return { name, minutes, ...SIM, command, readers: readersOf("sim"), large: LARGE[name] };
}

/** The short sizes are chosen so that all of them together take two hours on two cores. */
export const LONG_CHECKS: readonly LongCheck[] = [
	check("site", 2, built("test/site/main.ts", "test/site"), (seed) => `site --seed ${seed} --seeds 48`),
	check(
		"site-comparison",
		3,
		simulated("test/site/compare.ts", "test/site"),
		(seed) => `site-comparison --seed ${seed} --seeds 5`,
	),
	check("pumps", 1, SITE, (seed) => `pumps --seed ${seed} --seeds 100`),
	check("pumps-sick", 1, SITE, (seed) => `pumps --sick --seed ${seed} --seeds 50`),
	check("pumps-failing", 1, SITE, (seed) => `pumps --failing --seed ${seed} --seeds 100`),
	check(
		"takeover",
		1,
		simulated("test/release/takeover/main.ts", "test/release"),
		(seed) => `takeover --safety --seed ${seed} --seeds 100`,
	),
	check("cold-room", 1, SITE, (seed) => `machines --only cold-room --seed ${seed} --seeds 100`),
	check("fuse", 1, SITE, (seed) => `machines --only fuse mixed-fuse --seed ${seed} --seeds 50`),
	check("router", 2, ROUTER, () => "router --only minute new-channel power-cut --boards 3"),
	check("router-faults", 1, ROUTER, (seed) => `router --only faults --seed ${seed} --seeds 50`),
	check("bugs", 10, simulated(...verify("bugs/main.ts", "bugs")), () => "bugs --runs 1"),
	check("moddable", 10, withSdk(timed("scripts/build/check-moddable.ts", "scripts/build")), () => "moddable"),
	check("releases", 25, timed("scripts", "test"), () => "releases"),
	check(
		"adoptions",
		1,
		timed(...verify("adoptions.ts"), "test/host"),
		(seed) => `adoptions --first ${seed} --count 20`,
	),

	sim("sim", 1, (seed) => `--from ${seed} --seeds 400`),
	sim("sim-hints", 1, (seed) => `--hints --from ${seed + 10_000} --seeds 250`),
	sim("sim-engines", 1, (seed) => `--engines --from ${seed + 20_000} --seeds 400`),
	sim("sim-coverage", 27, () => "--coverage --seeds 10000"),
	sim("sim-clocks", 2, (seed) => `--wild-clocks --from ${seed + 30_000} --seeds 600`),
	check("explore", 13, computing(...verify("explore.ts")), () => "explore --scope all"),
	check("mutants", 25, built(...MUTANTS, "test"), () => "mutants --stages scenarios,tests"),
	check("fuzz", 1, computing("test/sweeps/fuzz.ts"), (seed) => `fuzz --seed ${seed}`),
	check("power-cuts", 3, computing("test/sweeps/power-cuts.ts"), (seed) => `power-cuts --from ${1 + (seed % 999_000)}`),
	check(
		"retries",
		1,
		computing(...verify("retries.ts"), ...BUNDLER),
		(seed) => `retries --seed ${seed} --retries 100000`,
	),
	check("histories", 1, computing(...verify("histories.ts")), (seed) => `histories --from ${seed}`),
	check("oracle", 1, timed(...verify("oracle.ts")), (seed) => `oracle --seed ${seed}`),

	check("chaos", 2, CHAOS, (seed) => `chaos --seed ${seed} --rounds 20`),
	check("chaos-small", 1, CHAOS, (seed) => `chaos --small-journal --seed ${seed} --rounds 10`),
	check("soak", 3, timed(...verify("soak.ts")), (seed) => `soak --seed ${seed} --hours 0.05 --pause 200`),
	check("rolling", 2, timed(...verify("rolling.ts")), () => "rolling"),
	check("updates", 2, UPDATES, (seed) => `updates --seed ${seed} --rounds 2`),
	check("updates-small", 2, UPDATES, (seed) => `updates --small-journal --seed ${seed} --rounds 2`),
	// A smaller count would give each kind of datagram fewer turns, and one slow moment of the computer could fail it.
	check("attack", 3, timed(...verify("attack.ts")), () => "attack"),
	check("page", 11, timed("test/boards/page.test.ts", "test/boards", "scripts/start"), () => "page"),

	check("sim-xs", 2, SIM_XS, (seed) => `sim-xs --from ${seed} --to ${seed + 9}`),
	check("sim-xs-sdk", 2, withSdk(SIM_XS), (seed) => `sim-xs --sdk --from ${seed} --to ${seed + 2}`),
	check("xtensa", 4, built(...PROCESSORS), () => "xtensa"),
	check(
		"translator-mutants",
		6,
		built(...MUTANTS, ...PROCESSORS),
		(seed) => `translator-mutants --sample ${seed} --budget 5`,
	),
];
