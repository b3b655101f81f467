/**
 * `npm run check -- explore`: visits every state that a small cluster of real Raft nodes can reach within bounds, and checks the
 * invariants in each. The scopes "sessions…" do the same for clients and their sessions. Exit code 0 if the invariants
 * hold, 1 for a violation, 3 if the search stopped before its end.
 */
import { Option } from "commander";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import { type Bounds, DEFAULT_BOUNDS, SCOPES, SPENDABLE, SPENT_MAX } from "../../sim/explore/bounds.ts";
import { explore, type Result } from "../../sim/explore/explore.ts";
import { HUNT_BOUNDS, Hunt } from "../../sim/explore/hunt.ts";
import { SESSION_SCOPES, type SessionBounds } from "../../sim/explore/sessions/scopes.ts";
import { exploreSessions, type SessionResult } from "../../sim/explore/sessions/search.ts";
import { Stopwatch } from "../harness/stopwatch.ts";

const NAMES = ["nodes", "terms", ...SPENDABLE, "messages", "states"] as const satisfies readonly (keyof Bounds)[];

interface Options extends Partial<Bounds> {
	scope?: string;
	seconds?: number;
	json?: boolean;
	bugHunt?: number | true;
	seed: number;
}

const WALKS = 10_000;

/** Searches one scope completely, or until the time limit. */
function search(name: string, bounds: Bounds, options: Options): Result {
	const { json, seconds: secondsMax = Infinity } = options;
	const say = json ? () => {} : console.log;
	const watch = new Stopwatch();
	say(`${name}: ${wordsOf(bounds)}`);
	const result = explore(bounds, (states, transitions, depth, waiting) => {
		if (watch.isDue())
			say(
				`  ${states} states, ${transitions} transitions, depth ${depth}, ${waiting} waiting, ${watch.rate(states)} states/s`,
			);
		return watch.seconds < secondsMax;
	});
	const { seconds } = watch;
	if (json) console.log(JSON.stringify({ name, bounds, ...result, seconds }));
	const end = result.isComplete ? "all of them" : "not all of them";
	say(`  ${result.states} states, ${end}; ${result.transitions} transitions, depth ${result.depth}`);
	say(
		`  ${result.nodeStates} states of a node, ${result.messages} messages, ${result.ends} ends; ${seconds.toFixed(1)} s, ${Math.round(result.states / seconds)} states/s`,
	);
	tell(result, say);
	return result;
}

/** As `search`, for the sessions at one level. */
function searchSessions(name: string, bounds: SessionBounds, options: Options): SessionResult {
	const { json, seconds: secondsMax = Infinity, states: statesMax = Infinity } = options;
	const say = json ? () => {} : console.log;
	const watch = new Stopwatch();
	const words = Object.entries(bounds).flatMap(([bound, value]) => (value ? `${bound} ${JSON.stringify(value)}` : []));
	say(`${name}: ${words.join(", ")}`);
	const result = exploreSessions(bounds, (states) => states < statesMax && watch.seconds < secondsMax);
	const { seconds } = watch;
	if (json) console.log(JSON.stringify({ name, bounds, ...result, seconds }));
	say(`  ${result.states} states, ${result.isComplete ? "all of them" : "not all of them"}; ${seconds.toFixed(1)} s`);
	tell(result, say);
	return result;
}

/** Makes random walks through wide bounds. */
function walk(bounds: Bounds, options: Options): boolean {
	const { json, seconds: secondsMax = Infinity, seed } = options;
	const say = json ? () => {} : console.log;
	const watch = new Stopwatch();
	const walks = typeof options.bugHunt === "number" ? options.bugHunt : WALKS;
	say(`${walks} walks, seed ${seed}: ${wordsOf(bounds)}`);
	const result = new Hunt(bounds, seed).run(walks, (walked, steps) => {
		if (watch.isDue()) say(`  ${walked} walks, ${steps} steps, ${watch.rate(steps)} steps/s`);
		return watch.seconds < secondsMax;
	});
	const { seconds } = watch;
	if (json) console.log(JSON.stringify({ bounds, seed, ...result, seconds }));
	const rate = Math.round(result.steps / seconds);
	say(`  ${result.walks} walks, ${result.steps} steps; ${seconds.toFixed(1)} s, ${rate} steps/s`);
	tell(result, say);
	return result.violation === null;
}

function tell(result: { violation: string | null; path: readonly string[] }, say: (line: string) => void): void {
	if (result.violation === null) return;
	for (const [number, line] of result.path.entries()) say(`  ${number + 1}. ${line}`);
	say(`VIOLATED ${result.violation}`);
}

function wordsOf(bounds: Bounds): string {
	const words = NAMES.map((name) => `${name} ${bounds[name]}`).join(", ");
	const { setting } = bounds;
	if (setting === undefined) return words;
	return `${words}; node ${setting.leader + 1} leads ${setting.members}, to be changed to ${setting.changes.join(" or ")}`;
}

const program = npmCommand(
	"check -- explore",
	"Visits every state of a small cluster of real Raft nodes within bounds, nearest first, and checks the invariants in each.",
)
	.option("--nodes <n>", "voters", integer(1, 5))
	.option("--terms <n>", "highest term that an election leads to", integer(1, 15))
	.option("--timeouts <n>", "number of times that an election timer fires", integer(0, SPENT_MAX))
	.option("--heartbeats <n>", "number of times that a leader's timer fires", integer(0, SPENT_MAX))
	.option("--transfers <n>", "number of times that a leader is asked to hand over", integer(0, SPENT_MAX))
	.option(
		"--changes <n>",
		"number of times that a leader is asked to change the members; only for scopes with changes",
		integer(0, SPENT_MAX),
	)
	.option("--entries <n>", "number of proposed commands", integer(0, SPENT_MAX))
	.option("--reads <n>", "linearizable reads", integer(0, SPENT_MAX))
	.option("--crashes <n>", "number of crashes, each with a restart", integer(0, SPENT_MAX))
	.option("--duplicates <n>", "number of messages that arrive twice", integer(0, SPENT_MAX))
	.option(
		"--messages <n>",
		"largest number of messages in flight; others are lost, in every possible way",
		integer(1, 64),
	)
	.option("--states <n>", "stop after this many states", integer(1, 4_000_000_000))
	.option("--seconds <n>", "stop after this many seconds in each scope", integer(1, 1_000_000))
	.addOption(
		new Option(
			"--scope <name>",
			"predefined bounds; all: one scope after the other. Those of the sessions take only --entries, --states and --seconds",
		).choices([...SCOPES.map(({ name }) => name), ...Object.keys(SESSION_SCOPES), "all"]),
	)
	.option(
		"--bug-hunt [walks]",
		"make random walks through wide bounds instead of a complete search",
		integer(1, 1_000_000_000),
	)
	.option("--seed <n>", "seed of the random walks", integer(0, 0xffffffff), 1)
	.option("--json", "print only a line of JSON for each scope")
	.addHelpText("after", `\nWithout options: ${NAMES.map((name) => `--${name} ${DEFAULT_BOUNDS[name]}`).join(" ")}`)
	.parse();

const options = program.opts<Options>();
const given: { -readonly [Name in keyof Bounds]?: Bounds[Name] } = {};
for (const name of NAMES) {
	const value = options[name];
	if (value !== undefined) given[name] = value;
}
if (options.bugHunt !== undefined) process.exit(walk({ ...HUNT_BOUNDS, ...given }, options) ? 0 : 1);
const chosen =
	options.scope === undefined
		? [{ name: "bounds", bounds: DEFAULT_BOUNDS }]
		: SCOPES.filter(({ name }) => options.scope === "all" || options.scope === name);
const searches: (() => SessionResult)[] = [];
for (const { name, bounds } of chosen) searches.push(() => search(name, { ...bounds, ...given }, options));
for (const [name, levels] of Object.entries(SESSION_SCOPES))
	for (const bounds of options.scope === "all" || options.scope === name ? levels : [])
		searches.push(() => searchSessions(name, { ...bounds, entries: given.entries ?? bounds.entries }, options));
let isComplete = true;
for (const run of searches) {
	const result = run();
	if (result.violation !== null) process.exit(1);
	isComplete &&= result.isComplete;
}
process.exitCode = isComplete ? 0 : 3;
