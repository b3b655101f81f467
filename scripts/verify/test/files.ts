/** The files of tests, and which of them the quick set has. A list names files by the start of their paths in test/. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../../host/paths.ts";

const TEST_FILES = readdirSync(join(ROOT, "test"), { recursive: true, encoding: "utf8" })
	.filter((path) => path.endsWith(".test.ts"))
	.sort();

/**
 * @returns the paths from the root of the files that one of `starts` names, in that order, and none of `without`
 * @throws Error if an entry names no file, so that a rename cannot shrink a set unnoticed
 */
export function files(starts: readonly string[], without: readonly string[] = []): string[] {
	const named = (start: string) => {
		const found = TEST_FILES.filter((path) => path.startsWith(start));
		if (found.length === 0) throw new Error(`there is no test/${start}: mend its entry in scripts/verify/test`);
		return found;
	};
	const excluded = without.flatMap(named);
	return [...new Set(starts.flatMap(named))].filter((path) => !excluded.includes(path)).map((path) => `test/${path}`);
}

/** @param names separated by white space */
export const below = (folder: string, names: string): string[] => names.split(/\s+/).map((name) => `${folder}/${name}`);

/** Each of these takes several seconds, even with a tenth of its random cases. */
const LONG_IN_CORE = [
	...below("application", "age alarm-setting counters fair-limits fair-loads fair-share fault-wear hand-over"),
	...below("application", "job/drain last-known record.test scans tries"),
	...below("core/client", "recipes/faults scout"),
	...below("core/journal", "flash-damage power-cut slot-moves unsettled wear"),
	...below("core/raft", "ends facade kinds"),
	...below("core/replica", "catch-up lease-ends lease-storm leases-of-values lsm profile- start term-budget turns"),
];

/** About half of the core's time, for a second process. */
const OF_REPLICAS = below("core", "lsm/ replica/ secure/ store/");

/** They mostly wait for real timers. So they begin first, and wait while the other steps keep the processors busy. */
const WAITING_ON_HOST = ["stored/golden", "host/connect/connect", "host/cli/command.test", "release/lists"];

/** The main tests of each part outside the core. They need no browser, no other server and no further firmware. */
const MAIN_ON_HOST = [
	...WAITING_ON_HOST,
	...below("host/cli", "advice completion each-store exit files format new.test parse restore"),
	...below("host/cli", "status-json status-problems status-table store-commands transaction-text"),
	...below("host/testing", "last-known moves outputs"),
	...below("host/build", "firmware/formulas firmware/rewrite moddable/findings moddable/sdkconfig setup/"),
	...below("host/emulator", "application-lines dissect files requests switch/ view/"),
	...below("host", "entities/entities-file entities/writer gateway/calls gateway/transactions mqtt/input"),
	...below("host", "page/checks page/summary system/ update/image"),
	...below("firmware/board", "adoption board console crashes identity improv key settings"),
	...below("firmware/application", "id page/http start"),
	...below("platform", "flash native/cipher-psa native/throttle"),
	...below("platform/node", "cipher client clock durable-file network secret-file store"),
	...below("stored", "files hashes"),
	...below("migration", "golden reading"),
	...below("docs", "architecture esp32 gateway links manual protocol reference store"),
	...["architecture", "english", "examples/moddable", "scripts/verify/mutants/catalogue"],
];

export const QUICK_FILES = {
	boards: files(["boards/failover"]),
	core: files(["core/", "application/"], [...LONG_IN_CORE, ...OF_REPLICAS]),
	replica: files(OF_REPLICAS, LONG_IN_CORE),
	host: files(MAIN_ON_HOST),
	simulator: files(below("sim", "explore/sessions history/history history/linearizability world")),
};

/** @returns the files of which the quick set leaves out nothing: no random case, and no test that needs root, git or Linux */
export function wholeInQuick(): string[] {
	return Object.values(QUICK_FILES)
		.flat()
		.filter((path) => !/\/cases"|\(needs (root|git|Linux)\)/.test(readFileSync(join(ROOT, path), "utf8")));
}

/**
 * The slowest files of `--all`, in five groups of about the same time, which take turns. Each has fixed inputs, and quicker
 * tests cover most of the same code in every run.
 */
export const TURNS: readonly (readonly string[])[] = [
	[
		...below("boards", "addresses application chaos update"),
		"host/page/screenshots",
		"host/testing/thorough-plant",
		"scripts/verify/sim/command",
		"sim/members",
	],
	[...below("boards", "amnesia bounds hardware night owner"), "host/page/page", "sim/aged"],
	[
		...below("boards", "aged install monitoring restored true-pages"),
		"firmware/board/recovery",
		"host/testing/thorough-hardware",
		"scripts/verify/sim-xs/",
		"sim/levels",
	],
	[...below("boards", "adopt counter demo meter page programs rolling"), "host/mqtt/bridge-unattended", "sim/services"],
	["boards/images", "host/build/moddable/translated", ...below("host/testing", "after-chatter chatter")],
];

/** @returns the files that wait for another turn */
export function outOfTurn(turn: number): string[] {
	return files(TURNS.flat(), TURNS[turn % TURNS.length]);
}
