/** Whole replicas whose members join and leave under faults, with all invariants; the seeds are the simulator's own. */
import assert from "node:assert/strict";
import { Configuration, ROLE_LEARNER, ROLE_NONE, ROLE_VOTER, ROLE_WITNESS } from "../../core/configuration.ts";
import { drawOptions } from "../../sim/options/options.ts";
import { isMajority } from "../../sim/world/electorate.ts";
import { reach, seedsUpTo } from "./reach.ts";

/** The sweep of new seeds changes the members in a third of its runs. These only show that such runs do change them. */
const SEEDS = 24;

describe("members in the simulator", () => {
	it(`join and leave within ${SEEDS} seeds, and nothing is lost`, () =>
		reach(seedsUpTo(SEEDS), { changesMembers: true }, (sum) => {
			for (const name of ["accepted", "committed"] as const)
				assert.ok(sum(({ changes }) => changes[name]) > 2 * SEEDS, `too few changes were ${name}`);
			assert.ok(sum(({ changes }) => changes.renewed) > SEEDS / 4, "too few boards were renewed");
			assert.ok(sum(({ operations }) => operations.done) > 20 * SEEDS, "too few calls were done");
		}));

	it("join and leave in some seeds unless an option forbids it", () => {
		const drawn = Array.from({ length: 200 }, (_, seed) => drawOptions(seed));
		const changing = drawn.filter(({ changesMembers }) => changesMembers);
		assert.ok(changing.length > 30 && changing.length < 100);
		assert.ok(changing.some(({ spares }) => spares > 0));
		assert.ok(drawn.every(({ changesMembers, faults }) => !changesMembers || !faults.includes("wiped flash")));
	});

	it("form a majority only if they do so in each half", () => {
		const configuration = new Configuration(5);
		const roles = [
			[ROLE_VOTER, ROLE_NONE],
			[ROLE_VOTER, ROLE_NONE],
			[ROLE_WITNESS, ROLE_VOTER],
			[ROLE_LEARNER, ROLE_VOTER],
			[ROLE_NONE, ROLE_VOTER],
		];
		for (const [i, [role, outgoing]] of roles.entries()) configuration.add(i + 1, 1, role, 0, 0, outgoing);
		const is = (...ids: number[]) => isMajority(configuration, (id) => ids.includes(id));
		assert.deepEqual(
			[is(1, 2), is(1, 2, 3), is(1, 3, 4), is(3, 4), is(1, 2, 4, 5), is(3, 4, 5)],
			[false, false, true, false, true, false],
		);
	});
});
