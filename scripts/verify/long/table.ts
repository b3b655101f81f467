/** The long checks. docs/internals/long-checks.md says what each row guards, and when to run it. */
import { type Readers, readersOf } from "./covered.ts";

/** One command, which has a result of its own. */
export interface LongCheck {
	readonly name: string;
	/** An estimate: of processor time if the check only computes, and otherwise by the clock. */
	readonly minutes: number;
	/** A line for the shell. A check that demands a rare event or a share of its runs ignores the seed. */
	readonly command: (seed: number) => string;
	readonly readers: Readers;
	/** True if it has limits by the clock, so that no other check may run beside it. */
	readonly isTimed?: boolean;
	readonly needsSdk?: boolean;
}

/** Checks that run together under one name. */
export type Rows = Readonly<Record<string, readonly LongCheck[]>>;

/** Keeps the seeds of the large run apart from those of the rows. */
const LARGE_SEED_OFFSET = 100_000;

function check(name: string, minutes: number, words: LongCheck["command"] = () => name): LongCheck {
	return { name, minutes, command: (seed) => `npm run check -- ${words(seed)}`, readers: readersOf(words(0)) };
}

function sim(name: string, minutes: number, words: LongCheck["command"]): LongCheck {
	return { name, minutes, command: (seed) => `npm run sim -- ${words(seed)}`, readers: readersOf("sim") };
}

const timed = (...parameters: Parameters<typeof check>): LongCheck => ({ ...check(...parameters), isTimed: true });
const withSdk = (one: LongCheck): LongCheck => ({ ...one, needsSdk: true });

/** @returns ten portions like this one, each of which begins `seeds` after the one before it */
function inPortions(seeds: number, portion: LongCheck): LongCheck[] {
	return Array.from({ length: 10 }, (_, at) => ({
		...portion,
		name: `${portion.name}.${at + 1}`,
		command: (seed) => portion.command(seed + LARGE_SEED_OFFSET + at * seeds),
	}));
}

export const ROWS: Rows = {
	site: [check("site", 2, (seed) => `site --seed ${seed} --seeds 48`)],
	"site-comparison": [check("site-comparison", 3, (seed) => `site-comparison --seed ${seed} --seeds 5`)],
	pumps: [
		check("pumps", 1, (seed) => `pumps --seed ${seed} --seeds 100`),
		check("pumps-plain", 1, (seed) => `pumps --plain --seed ${seed} --seeds 50`),
		check("pumps-mixed", 1, (seed) => `pumps --mixed --seed ${seed} --seeds 50`),
		check("pumps-sick", 1, (seed) => `pumps --sick --seed ${seed} --seeds 50`),
		check("pumps-failing", 1, (seed) => `pumps --failing --seed ${seed} --seeds 100`),
		check("cold-room", 1, (seed) => `machines --only cold-room --seed ${seed} --seeds 100`),
		check("fuse", 1, (seed) => `machines --only fuse mixed-fuse --seed ${seed} --seeds 50`),
	],
	takeover: [check("takeover", 1, (seed) => `takeover --safety --seed ${seed} --seeds 100`)],
	router: [
		check("router", 2, () => "router --only minute new-channel power-cut --boards 3"),
		check("router-faults", 1, (seed) => `router --only faults --seed ${seed} --seeds 50`),
	],
	moddable: [withSdk(timed("moddable", 10))],
	releases: [timed("releases", 5)],
	"sim-engines": [sim("sim-engines", 1, (seed) => `--engines --from ${seed + 20_000} --seeds 400`)],
	"sim-clocks": [sim("sim-clocks", 2, (seed) => `--wild-clocks --from ${seed + 30_000} --seeds 600`)],
	explore: [check("explore", 13, () => "explore --scope all")],
	sweeps: [
		check("fuzz", 1, (seed) => `fuzz --seed ${seed}`),
		check("power-cuts", 3, (seed) => `power-cuts --from ${1 + (seed % 999_000)}`),
		check("retries", 1, (seed) => `retries --seed ${seed} --retries 100000`),
		check("histories", 1, (seed) => `histories --from ${seed}`),
		timed("oracle", 1, (seed) => `oracle --seed ${seed}`),
		timed("adoptions", 1, (seed) => `adoptions --first ${seed} --count 20`),
	],
	chaos: [
		timed("chaos", 2, (seed) => `chaos --seed ${seed} --rounds 20`),
		timed("chaos-small", 1, (seed) => `chaos --small-journal --seed ${seed} --rounds 10`),
	],
	updates: [
		timed("updates", 2, (seed) => `updates --seed ${seed} --rounds 2`),
		timed("updates-small", 2, (seed) => `updates --small-journal --seed ${seed} --rounds 2`),
	],
	"sim-xs": [
		check("sim-xs", 2, (seed) => `sim-xs --from ${seed} --to ${seed + 9}`),
		withSdk(check("sim-xs-sdk", 2, (seed) => `sim-xs --sdk --from ${seed} --to ${seed + 2}`)),
	],

	bugs: [check("bugs", 10, () => "bugs --runs 1")],
	"sim-coverage": [sim("sim-coverage", 27, () => "--coverage --seeds 10000")],
	mutants: [check("mutants", 25, () => "mutants --stages scenarios,tests")],
	rolling: [timed("rolling", 2)],
	// A smaller count would give each kind of datagram fewer turns, and one slow moment of the computer could fail it.
	attack: [timed("attack", 3)],
	page: [timed("page", 11)],
	xtensa: [check("xtensa", 4)],
};

/** These run only when they are named, because CI or the large run covers more. */
export const UNLISTED: readonly LongCheck[] = [
	sim("sim", 1, (seed) => `--from ${seed} --seeds 400`),
	sim("sim-hints", 1, (seed) => `--hints --from ${seed + 10_000} --seeds 250`),
	timed("soak", 3, (seed) => `soak --seed ${seed} --hours 0.05 --pause 200`),
	check("translator-mutants", 6, (seed) => `translator-mutants --sample ${seed} --budget 5`),
];

export const LARGE_ROWS: Rows = {
	site: inPortions(
		200,
		// The portions already share the cores, and each further process must warm up.
		check("site", 7, (seed) => `site --jobs 1 --seed ${seed} --seeds 200`),
	),
	takeover: inPortions(
		100,
		check("takeover", 1, (seed) => `takeover --safety --seed ${seed} --seeds 100`),
	),
	sim: inPortions(
		1000,
		sim("sim", 3, (seed) => `--from ${seed} --seeds 1000`),
	),
	"sim-engines": inPortions(
		1000,
		sim("sim-engines", 3, (seed) => `--engines --from ${seed + 20_000} --seeds 1000`),
	),
	// Slow leaks need the whole hour in one piece.
	soak: [timed("soak.1", 61, (seed) => `soak --seed ${seed + LARGE_SEED_OFFSET} --hours 1 --pause 200`)],
};
