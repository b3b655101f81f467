/** Goes through the table of commands, and names what a new one still needs. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as commands from "../../../core/command";
import { COMMANDS, has } from "../../../core/command";
import { ENTRY_COMMAND } from "../../../core/entry";
import { HIGHEST_LEVEL, OPENINGS_LEVEL } from "../../../core/level";
import { type Limits, PROFILE_S } from "../../../core/limits";
import { TRANSACTION_PUT } from "../../../core/program";
import { BAD_REQUEST, DONE, LEVEL_NOT_SPOKEN, SESSION_EXPIRED } from "../../../core/reasons";
import { pairBytes } from "../../../core/store/capacity";
import { Growth } from "../../../core/store/growth";
import type { Store } from "../../../core/store/store";
import { BalsaSubject } from "../../../sim/store/balsa-subject";
import type { Command, Pair } from "../../../sim/store/commands";
import { StoreModel } from "../../../sim/store/model";
import { encode as cbor } from "../cbor-x";
import { type Bytes, bytesOf, encode, Machine, onFlash, storeOf } from "./machine";

/** In place of a number of a sample: the id of the lease that "a" and "b" have. */
const LEASE = -1;
/** The commands that builds of level 3 know. */
const KNOWN_AT_LEVEL_3 = 13;

/** A command that succeeds, and what it means in the words of the model. */
interface Sample {
	readonly fields?: Partial<commands.Command>;
	readonly key?: Bytes;
	readonly value?: string;
	readonly means?: Command;
}

const put = (key: string, value: string, lease = 0) => ({ kind: "put", key, value, lease }) as const;
const PROGRAM = Buffer.concat([cbor([0, 1, 0]), cbor([TRANSACTION_PUT, 0, bytesOf("d"), bytesOf("new")])]);

/** Before each of them, "a", "b" and "c" have the value "old". */
const SAMPLES: Record<number, Sample> = {
	[commands.REGISTER]: { fields: { nonceLow: 2 } },
	[commands.PUT]: { key: "c", value: "longer", means: put("c", "longer") },
	[commands.DELETE]: { key: "c", means: { kind: "delete", key: "c" } },
	[commands.COMPARE_AND_PUT]: { key: "d", value: "new", means: put("d", "new") },
	[commands.CLOSE]: {},
	[commands.PUT_LEASED]: { fields: { number: LEASE }, key: "d", value: "new", means: put("d", "new", 1) },
	[commands.DELETE_RANGE]: { key: "b", value: "d", means: { kind: "deleteRange", key: "b", end: "d" } },
	[commands.TRANSACTION]: { key: PROGRAM, means: put("d", "new") },
	[commands.COMPACT]: { fields: { number: 5 }, means: { kind: "compact", revision: 5 } },
	[commands.GRANT]: { fields: { number: 60 }, means: { kind: "grant", lease: 2, seconds: 60 } },
	[commands.REVOKE]: { fields: { number: LEASE }, means: { kind: "revoke", lease: 1 } },
	[commands.EXPIRE]: { fields: { session: LEASE }, means: { kind: "revoke", lease: 1 } },
	[commands.CHECKPOINT]: { fields: { session: LEASE, sequence: 30 } },
};

/** The four puts of a trial fill the history. */
const ARENA = Object.freeze({ ...PROFILE_S, historyEvents: 4, commandKeys: 100 });
const UNFILTERED = { keysOnly: false, countOnly: false, minMod: 0, maxMod: 0, minCreate: 0, maxCreate: 0 };
const ALL: Command = { kind: "range", key: "a", end: "\0", revision: 0, limit: 0, ...UNFILTERED };

/** A store and the model in the same state, and a sample that is about to be applied. */
class Trial {
	readonly store: Store;
	readonly model = new StoreModel("balsa");
	readonly sample: Sample;
	readonly bytes: Uint8Array;
	private readonly subject: BalsaSubject;
	private readonly machine: Machine;

	constructor(operation: number, limits: Limits = ARENA, overrides: Partial<commands.Command> = {}) {
		this.sample = SAMPLES[operation] ?? assert.fail("add a sample of the command to SAMPLES in this test");
		this.store = storeOf(limits);
		this.store.level = HIGHEST_LEVEL;
		this.subject = new BalsaSubject(limits, this.store);
		this.machine = new Machine(limits, this.store);
		const puts = [put("a", "old", 1), put("b", "old", 1), put("c", "old"), put("c", "old")];
		for (const command of [{ kind: "grant", lease: 1, seconds: 60 } as const, ...puts])
			assert.deepEqual(this.subject.answer(command), this.model.answer(command));
		const { session } = this.machine.register(1, 1);
		const fields = { operation, session, sequence: 1, ...this.sample.fields, ...overrides };
		for (const name of ["session", "number"] as const)
			if (fields[name] === LEASE) fields[name] = this.store.leases.ids[1];
		this.bytes = encode(fields, this.sample.key, this.sample.value);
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
	const source = readFileSync(new URL("../../../core/command.ts", import.meta.url), "utf8");

	for (let operation = 1; operation < COMMANDS.length; operation++) {
		// A trait or a column may have the same number, so take the name that is declared first.
		const name = new RegExp(`export const (\\w+) = ${operation};`).exec(source)?.[1];
		const { level } = COMMANDS[operation];

		it(`${name} has a level, and a leader refuses it below`, () => {
			assert.ok(level >= 1 && level <= HIGHEST_LEVEL, "raise HIGHEST_LEVEL in core/level.ts");
			assert.ok(operation <= KNOWN_AT_LEVEL_3 || level > OPENINGS_LEVEL, "old builds would stop: give it a new level");
			const { bytes, store } = new Trial(operation);
			const isOfLeader = has(operation, commands.OF_LEADER);
			assert.equal(store.check(bytes, 0, bytes.length), isOfLeader ? BAD_REQUEST : DONE);
			store.level = level - 1;
			assert.equal(store.check(bytes, 0, bytes.length), isOfLeader ? BAD_REQUEST : LEVEL_NOT_SPOKEN);
		});

		it(`${name} does what the model does, in both engines`, () => {
			const [arena, tree] = [ARENA, onFlash(ARENA)].map((limits) => new Trial(operation, limits));
			const { reply } = arena.apply();
			assert.equal(reply.reason, DONE);
			assert.deepEqual(tree.apply().reply, reply);
			assert.equal(tree.store.stateHash(), arena.store.stateHash());
			const { model, sample } = arena;
			if (sample.means !== undefined) assert.equal(model.answer(sample.means).reason, "DONE");
			assert.deepEqual(arena.pairs, model.answer(ALL).range?.pairs);
			assert.deepEqual([arena.store.revision, arena.store.leases.count], [model.revision, model.leases.size]);
		});

		it(`${name} has the traits of what it does`, () => {
			const trial = new Trial(operation);
			const { keys, leases } = trial.store;
			const [used, leaseCount] = [keys.used, leases.count];
			const { changed, written } = trial.apply();
			const isOwnKey = changed.length === 1 && changed[0] === trial.sample.key;
			const holds = (trait: number, isShown: boolean, text: string) =>
				assert.equal(has(operation, trait), isShown, `its row in COMMANDS is wrong in ${text}`);
			holds(commands.CHANGES_KEY, isOwnKey, "CHANGES_KEY");
			holds(commands.PUTS_VALUE, isOwnKey && written[0]?.value === (trial.sample.value ?? ""), "PUTS_VALUE");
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
