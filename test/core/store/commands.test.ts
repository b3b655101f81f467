/** Goes through the table of commands, and names what a new one still needs. */
import assert from "node:assert/strict";
import * as commands from "../../../core/command.ts";
import { COMMANDS, has, RESULT } from "../../../core/command.ts";
import { ENTRY_COMMAND } from "../../../core/entry.ts";
import { BASE_LEVEL, HIGHEST_LEVEL } from "../../../core/level.ts";
import { type Limits, PROFILE_S } from "../../../core/limits.ts";
import { BAD_REQUEST, DONE, LEVEL_NOT_SPOKEN, SESSION_EXPIRED } from "../../../core/reasons.ts";
import { pairBytes } from "../../../core/store/capacity.ts";
import { Growth } from "../../../core/store/growth.ts";
import type { Store } from "../../../core/store/store.ts";
import { BalsaSubject } from "../../../sim/store/balsa-subject.ts";
import type { Command, Pair } from "../../../sim/store/commands.ts";
import { StoreModel } from "../../../sim/store/model.ts";
import { type Arguments, argumentsOf, LEASE, nameOf, OPERATIONS, sampleOf } from "./command-samples.ts";
import { encode, Machine, onFlash, storeOf } from "./machine.ts";

/** The commands that the previous release knows. */
const RELEASED = 13;

const put = (key: string, value: string, lease = 0) => ({ kind: "put", key, value, lease }) as const;

/** The four puts of a trial fill the history. */
const ARENA = Object.freeze({ ...PROFILE_S, historyEvents: 4, commandKeys: 100 });
const UNFILTERED = { keysOnly: false, countOnly: false, minMod: 0, maxMod: 0, minCreate: 0, maxCreate: 0 };
const ALL: Command = { kind: "range", key: "a", end: "\0", revision: 0, limit: 0, ...UNFILTERED };

/** A store and the model in the same state, and a sample that is about to be applied. */
class Trial {
	readonly store: Store;
	readonly model = new StoreModel("balsa");
	readonly example: Arguments;
	readonly bytes: Uint8Array;
	private readonly subject: BalsaSubject;
	private readonly machine: Machine;

	constructor(operation: number, limits: Limits = ARENA, overrides: Partial<commands.Command> = {}) {
		this.example = argumentsOf(sampleOf(operation).example);
		this.store = storeOf(limits);
		this.store.level = HIGHEST_LEVEL;
		this.subject = new BalsaSubject(limits, this.store);
		this.machine = new Machine(limits, this.store);
		const puts = [put("a", "old", 1), put("b", "old", 1), put("c", "old"), put("c", "old")];
		for (const command of [{ kind: "grant", lease: 1, seconds: 60 } as const, ...puts])
			assert.deepEqual(this.subject.answer(command), this.model.answer(command));
		const { session } = this.machine.register(1, 1);
		const { key, value } = this.example;
		const number = this.example.number === LEASE ? this.store.leases.ids[1] : this.example.number;
		// A command of the leader has its lease where the others have their session.
		const first = has(operation, commands.OF_LEADER) ? number : session;
		const fields = { operation, session: first, sequence: 1, number, nonceLow: 2, ...overrides };
		this.bytes = encode(fields, Buffer.from(key, "latin1"), value);
	}

	get pairs(): readonly Pair[] {
		return this.subject.answer(ALL).range?.pairs ?? [];
	}

	/** @returns the reply, the keys that have changed, and the pairs that were written */
	apply() {
		const { pairs: before } = this;
		const { revision } = this.store;
		const reply = this.machine.apply(this.bytes);
		const { pairs: after } = this;
		const written = after.filter(({ mod }) => mod > revision);
		const deleted = before.filter(({ key }) => !after.some((pair) => pair.key === key));
		return { reply, written, changed: [...written, ...deleted].map(({ key }) => key) };
	}
}

describe("each command", () => {
	for (const operation of OPERATIONS) {
		const name = nameOf(operation);
		const { level } = COMMANDS[operation];

		it(`${name} has a level, and a leader refuses it below`, () => {
			assert.ok(level >= 1 && level <= HIGHEST_LEVEL, "raise HIGHEST_LEVEL in core/level.ts");
			assert.ok(operation <= RELEASED || level > BASE_LEVEL, "old builds would stop: give it a new level");
			const { bytes, store } = new Trial(operation);
			const isLeaderOnly = has(operation, commands.OF_LEADER);
			assert.equal(store.check(bytes, 0, bytes.length), isLeaderOnly ? BAD_REQUEST : DONE);
			store.level = level - 1;
			assert.equal(store.check(bytes, 0, bytes.length), isLeaderOnly ? BAD_REQUEST : LEVEL_NOT_SPOKEN);
		});

		it(`${name} does what the model does, in both engines`, () => {
			const [arena, tree] = [ARENA, onFlash(ARENA)].map((limits) => new Trial(operation, limits));
			const { reply } = arena.apply();
			assert.equal(reply.reason, DONE);
			assert.deepEqual(tree.apply().reply, reply);
			assert.equal(tree.store.stateHash(), arena.store.stateHash());
			const { example, model } = arena;
			// The model calls the first lease 1, so a new lease is 2.
			const number = example.number === LEASE ? 1 : example.number;
			const expected = sampleOf(operation).means(model, { ...example, number }, 2);
			assert.equal(expected.reason, "DONE");
			if (expected.result !== undefined && operation !== commands.GRANT)
				assert.equal(reply[RESULT], expected.result, "set reply[RESULT] last in the command's case of Store.execute");
			assert.deepEqual(arena.pairs, model.answer(ALL).range?.pairs);
			assert.deepEqual([arena.store.revision, arena.store.leases.count], [model.revision, model.leases.size]);
		});

		it(`${name} has the traits of what it does`, () => {
			const trial = new Trial(operation);
			const { keys, leases } = trial.store;
			const [used, leaseCount] = [keys.used, leases.count];
			const { changed, written } = trial.apply();
			const isOwnKey = changed.length === 1 && changed[0] === trial.example.key;
			const holds = (trait: number, isShown: boolean, text: string) =>
				assert.equal(has(operation, trait), isShown, `its row in COMMANDS is wrong in ${text}`);
			holds(commands.CHANGES_KEY, isOwnKey, "CHANGES_KEY");
			holds(commands.PUTS_VALUE, isOwnKey && written[0]?.value === trial.example.value, "PUTS_VALUE");
			holds(commands.CHANGES_MANY_KEYS, changed.length > 0 && !isOwnKey, "CHANGES_MANY_KEYS");
			holds(commands.ENDS_LEASE, leases.count < leaseCount, "ENDS_LEASE");
			holds(commands.ADDS, keys.used > used || leases.count > leaseCount, "ADDS");
		});

		it(`${name} waits for the room that it takes in the history and in a tree`, () => {
			const arena = new Trial(operation);
			const { history, reader } = arena.store;
			const floor = history.compacted;
			const isAdmitted = new Growth(arena.store).admits(
				floor,
				reader.read(arena.bytes, 0, arena.bytes.length),
				arena.bytes,
			);
			const { changed, written } = arena.apply();
			assert.equal(isAdmitted, history.compacted === floor, "Growth.admits does not know what it adds to the history");

			const { bytes, store } = new Trial(operation, onFlash(ARENA));
			const wanted = written.reduce((sum, { key, value }) => sum + pairBytes(key.length, value.length), 0);
			store.engine.hasRoom = (puts, pairs, deletions) => puts + deletions >= changed.length && pairs >= wanted;
			assert.ok(store.admits(ENTRY_COMMAND, bytes, 0, bytes.length), "Growth.fitsEngine asks for too little");
		});

		if (operation === commands.REGISTER || has(operation, commands.OF_LEADER)) continue;
		it(`${name} changes nothing without its session`, () => {
			const trial = new Trial(operation, ARENA, { session: 999 });
			const hash = trial.store.stateHash();
			assert.equal(trial.apply().reply.reason, operation === commands.CLOSE ? DONE : SESSION_EXPIRED);
			assert.equal(trial.store.stateHash(), hash);
		});
	}
});
