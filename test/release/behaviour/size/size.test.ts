/**
 * Today's code is not much worse than any release since 0.4.0 for programs that run long, or beside a store that is large,
 * busy or nearly full. `BALSA_COMPARE=0.3.0,0.4.0` compares two releases instead.
 */
import assert from "node:assert/strict";
import { IS_WHOLE } from "../../builds";
import { isAtLeast, type Release, releaseOf, releasesSince } from "../../released";
import { AT_SIZE } from "../differences";
import { findings, type Run, titleOf } from "./compare";
import { HOSTS, type Host, LOADS } from "./loads";
import { Stage } from "./stage";
import { STORES, type Store, type StoreName } from "./stores";

/** `npm test -- --all` has time only for this store. */
const HARDEST = "a large, busy and nearly full store";
const FOR_AN_HOUR: readonly StoreName[] = ["an empty store", "a state machine"];
const ADVICE = "Mend today's code. List only an addition or a corrected wrong result in differences.ts";

function loadsOf({ version }: Release, host: Host, store: Store): string[] {
	return Object.entries(LOADS)
		.filter(([, { needsMachine = false }]) => needsMachine === (store.machine !== undefined))
		.flatMap(([name, { since }]) => (since[host] !== undefined && isAtLeast(version, since[host]) ? name : []));
}

function runsOf(release: Release, host: Host, store: StoreName): Run[] {
	const names = loadsOf(release, host, STORES[store]);
	// Such a host cannot run beside this store at all, as client boards beside a state machine.
	if (names.length === 0) return [];
	const runOf = (pace: Run["pace"]) => (loads: string[]) => ({ host, store, pace, loads });
	const alone = names.map((name) => [name]);
	const short = store === "an empty store" ? [] : [[], ...alone].map(runOf("15 s"));
	const together = store === "an empty store" ? [names.filter((name) => !LOADS[name].runsAlone)] : [];
	return [...short, ...(FOR_AN_HOUR.includes(store) ? [...together, ...alone].map(runOf("an hour")) : [])];
}

/** @param later undefined for today's code */
function describeComparison(earlier: Release, later: Release | undefined): void {
	const listed = later ? [] : AT_SIZE.filter(({ since }) => !isAtLeast(earlier.version, since));
	const stores = Object.keys(STORES) as StoreName[];
	for (const run of stores.flatMap((store) => HOSTS.flatMap((host) => runsOf(earlier, host, store))))
		if (IS_WHOLE || run.store === HARDEST)
			it(`${run.host}, ${run.store}, ${run.pace}: ${titleOf(run)}`, async () => {
				const lines = await findings(earlier, later, run);
				const unexplained = lines.filter((line) => !listed.some(({ finding }) => finding.test(line)));
				if (unexplained.length > 0) assert.fail(`${ADVICE}.\n${unexplained.join("\n")}`);
			});
}

/** The comparison can fail: these are the faults for which it was written. */
function describeKnownFaults(): void {
	const faults: readonly (readonly [Host, StoreName, Run["pace"], string, RegExp])[] = [
		["members", "an empty store", "an hour", "take and release", /work fell/],
		["scripts", HARDEST, "15 s", "lead, and write as the holder", /bytes rose/],
		["members", HARDEST, "15 s", "push", /now rejects TOO_MANY_OPERATIONS/],
	];
	for (const [host, store, pace, load, finding] of faults)
		it(load, async () =>
			assert.match(
				`${await findings(releaseOf("0.3.0"), releaseOf("0.4.0"), { host, store, pace, loads: [load] })}`,
				finding,
			),
		);
}

describe("at size, a measurement", () => {
	for (const host of HOSTS)
		it(`of ${host} does not depend on those before it`, async () => {
			const prepared = await Stage.prepare(undefined, host, STORES["an empty store"]);
			const measure = () => Stage.measure(prepared, ["add"], { runMs: 15_000, stepMs: 1000 });
			assert.deepEqual(await measure(), await measure());
		});
});

const [chosen, later] = process.env["BALSA_COMPARE"]?.split(",").map(releaseOf) ?? [];

// Today's code is measured once for all releases. The earlier ones keep small losses from adding up.
for (const earlier of chosen ? [chosen] : releasesSince("0.4.0").reverse())
	describe(`at size, ${later?.version ?? "today's code"} is as good as ${earlier.version}:`, () =>
		describeComparison(earlier, later));

if (IS_WHOLE) describe("at size, 0.4.0 is worse than 0.3.0:", describeKnownFaults);
