import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { type Limits, PROFILE_M } from "../../../core/limits.ts";
import type { Store } from "../../../core/store/store.ts";
import { Random } from "../../../sim/random.ts";
import { BalsaSubject } from "../../../sim/store/balsa-subject.ts";
import { StoreModel } from "../../../sim/store/model.ts";
import { RandomCommands } from "../../../sim/store/random-commands.ts";
import { Machine, onFlash, storeOf } from "./machine.ts";
import { Pauses, sliced } from "./sliced.ts";

/** More than the commands of a seed need. */
const LARGE: Limits = Object.freeze({
	...PROFILE_M,
	historyEvents: 16_384,
	historyBytes: 1024 * 1024,
	leases: 200,
	operations: 32,
});
/** Seven of the eight keys fit, and three long values. */
const SMALL: Limits = Object.freeze({
	...PROFILE_M,
	keys: 7,
	keyBytes: 2,
	valueBytes: 30,
	liveBytes: 140,
	historyEvents: 48,
	historyBytes: 1000,
	leases: 3,
	operations: 8,
});
/** Smaller than some transactions. */
const TINY: Limits = Object.freeze({ ...SMALL, historyEvents: 3, historyBytes: 100 });

type Endings = Map<string, number>;

/** Runs the commands of a seed, and counts how they end. Now and then the store goes on from its own snapshot. */
function run(seed: number, commands: number, limits: Limits, endings: Endings, pauses?: Pauses): void {
	const random = new Random(seed);
	const slice = (store: Store) => (pauses ? sliced(store, random, pauses) : store);
	const subject = new BalsaSubject(limits, slice(storeOf(limits)));
	const { keys, leases, operations } = limits;
	const model = new StoreModel("balsa", { keys, bytes: subject.store.keys.capacity, leases, operations });
	const source = new RandomCommands(seed, model, true);
	for (let number = 1; number <= commands; number++) {
		if (number % 97 === 0) subject.store = slice(new Machine(limits, subject.store).copy().store);
		const command = source.next();
		const expected = model.answer(command);
		const answer = subject.answer(command);
		// Without its text, which takes longer than the command.
		if (!isDeepStrictEqual(answer, expected))
			assert.deepEqual(answer, expected, `seed ${seed}, command ${number}: ${JSON.stringify(command)}`);
		const { compacted } = subject.store.history;
		assert.ok(compacted >= model.compacted);
		const ending = compacted > model.compacted ? "FORGOTTEN" : expected.reason;
		endings.set(ending, (endings.get(ending) ?? 0) + 1);
		// The model has no limit of its own for the history.
		model.compacted = compacted;
	}
}

/** @returns how the commands of some seeds end */
function runAll(limits: Limits, pauses?: Pauses): Endings {
	const endings: Endings = new Map();
	for (let seed = 1; seed <= 5; seed++) run(seed, 1000, limits, endings, pauses);
	return endings;
}

describe("core/store answers random commands as the model does", () => {
	it("while everything fits", () => {
		const endings = runAll(LARGE);
		assert.equal(endings.get("FORGOTTEN"), undefined);
		for (const reason of ["COMPACTED", "FUTURE_REVISION", "CONFLICT", "LEASE_NOT_FOUND", "BAD_REQUEST"])
			assert.ok((endings.get(reason) ?? 0) >= 50, `${reason}: ${endings.get(reason)} times`);
	});

	for (const [title, limits] of Object.entries({
		"at its limits": SMALL,
		"with a history that holds no transaction": TINY,
		"with its keys on flash, at its limits": onFlash(SMALL),
		"with its keys on flash, and a history that holds no transaction": onFlash(TINY),
	})) {
		it(title, () => {
			const endings = runAll(limits);
			for (const reason of ["FORGOTTEN", "COMPACTED", "NO_SPACE", "LEASE_LIMIT", "TOO_MANY_OPERATIONS"])
				assert.ok((endings.get(reason) ?? 0) >= 10, `${reason}: ${endings.get(reason)} times`);
		});

		it(`${title}, however the slices of its commands and ranges fall`, () => {
			const pauses = new Pauses();
			runAll(limits, pauses);
			assert.ok(pauses.commands > 1000 && pauses.ranges > 300, JSON.stringify(pauses));
		});
	}
});
