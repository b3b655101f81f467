/**
 * One sample for each command of the store. A new command adds its sample here and needs no other test code: the tests of
 * the store, the wire, the clients, the `balsa` command and the releases all go through this table
 * (.github/CONTRIBUTING.md).
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { TransactionBuilder } from "../../../core/client/transaction-builder.ts";
import * as commands from "../../../core/command.ts";
import { TRANSACTION_PUT } from "../../../core/program.ts";
import type { Random } from "../../../sim/random.ts";
import type { Answer } from "../../../sim/store/commands.ts";
import type { StoreModel } from "../../../sim/store/model.ts";
import { encode as cbor } from "../cbor-x.ts";

export const SAMPLES_FILE = "test/core/store/command-samples.ts";

/** The parts of a command after its session and sequence. Strings have one character for each byte. */
export interface Arguments {
	readonly number: number;
	readonly key: string;
	readonly value: string;
}

/** The name of a function, and the arguments of a good call by name and in their order. */
type Call = readonly [name: string, values: Readonly<Record<string, unknown>>];

export interface Sample {
	/** Arguments that succeed if "a", "b" and "c" have the value "old", and "a" and "b" have the lease `LEASE`. */
	readonly example: Partial<Arguments>;
	/**
	 * Applies the command to the model. Use the model's own commands, and no code of `core/`.
	 * @param newId the id that a lease gets if the command begins one
	 * @returns the model's answer, with `result` if the reply carries one (`RESULT` in core/command.ts)
	 */
	means(model: StoreModel, given: Arguments, newId: number): Answer & { readonly result?: number };
	/** Draws arguments for the seeded runs. `usual` has a random key and a random value, and the number 0. */
	draw?(random: Random, model: StoreModel, usual: Arguments): Partial<Arguments>;
	/** The function of core/client/store-calls.ts, without `client` and `call`. `Client` has the most common calls itself. */
	readonly boardCall?: Call;
	/** The method of `BalsaClient`. */
	readonly method?: Call;
	/** Fields that the method's answer has in an empty store. */
	readonly gives?: Readonly<Record<string, unknown>>;
	/** Lines for `balsa`, run in order on an empty store, each with what it prints. Use each option of a new subcommand. */
	readonly typed?: readonly (readonly [line: string, output: RegExp])[];
}

/** In an example, this number stands for the id of the lease that "a" and "b" have. */
export const LEASE = -1;
/** So long that no lease expires in a seeded run. */
const LEASE_SECONDS = 1_000_000;

const [key, value, timeoutMs] = ["k", "v", 60_000];
const bytes = Uint8Array.of(97, 98, 99);
const BOARD_KEY = { key: bytes, keyOffset: 0, keyLength: 1 };

const nothing = (): Answer => ({ reason: "DONE" });
const revoke = (model: StoreModel, { number }: Arguments) => model.answer({ kind: "revoke", lease: number });

/** @returns a lease that exists in most cases */
function someLease(random: Random, { leases }: StoreModel): Partial<Arguments> {
	return { number: leases.size === 0 || random.chance(100) ? 1 : [...leases][random.below(leases.size)] };
}

/** A transaction without comparisons that puts "new" under the key "d". sim/store/random-commands.ts draws the others. */
const PROGRAM = Buffer.concat([cbor([0, 1, 0]), cbor([TRANSACTION_PUT, 0, Buffer.from("d"), Buffer.from("new")])]);

const SAMPLES: Readonly<Record<number, Sample>> = {
	[commands.REGISTER]: { example: {}, means: nothing },
	[commands.PUT]: {
		example: { key: "c", value: "longer" },
		means: (model, { key, value }) => model.answer({ kind: "put", key, value, lease: 0 }),
		method: ["put", { key, value, timeoutMs, lease: 0 }],
		gives: { revision: 1, createRevision: 1, version: 1 },
		typed: [["put k v --json", /^{"revision":1,/]],
	},
	[commands.DELETE]: {
		example: { key: "c" },
		means: (model, { key }) => model.answer({ kind: "delete", key }),
		method: ["delete", { key, timeoutMs }],
		typed: [["delete k", /KEY_NOT_FOUND/]],
	},
	[commands.COMPARE_AND_PUT]: {
		example: { key: "d", value: "new" },
		means: (model, { key, number, value }) => model.answer({ kind: "compareAndPut", key, value, expected: number }),
		draw: (random, model, { key }) => ({ number: random.chance(700) ? (model.at(key)?.mod ?? 0) : 1 }),
		method: ["compareAndPut", { key, expected: 0, value, timeoutMs }],
		typed: [["cas k 0 v", /^revision 1$/]],
	},
	[commands.CLOSE]: { example: {}, means: nothing },
	[commands.PUT_LEASED]: {
		example: { number: LEASE, key: "d", value: "new" },
		means: (model, { key, number, value }) => model.answer({ kind: "put", key, value, lease: number }),
		draw: someLease,
		method: ["put", { key, value, timeoutMs, lease: 999 }],
		typed: [["put k v --lease 999", /LEASE_NOT_FOUND/]],
	},
	[commands.DELETE_RANGE]: {
		example: { key: "b", value: "d" },
		means: (model, { key, value }) => model.answer({ kind: "deleteRange", key, end: value }),
		draw: (random) => ({ value: ["", "\0", "b", "c"][random.below(4)] }),
		boardCall: ["deleteRange", { ...BOARD_KEY, value: bytes, valueOffset: 1, valueLength: 2 }],
		method: ["deleteRange", { from: "a", to: "z", timeoutMs }],
		gives: { count: 0 },
		typed: [["delete --prefix k", /^0 keys deleted/]],
	},
	[commands.TRANSACTION]: {
		example: { key: PROGRAM.toString("latin1") },
		means: (model) => model.answer({ kind: "put", key: "d", value: "new", lease: 0 }),
		draw: () => ({ key: PROGRAM.toString("latin1") }),
		boardCall: ["transact", { builder: new TransactionBuilder(64) }],
		method: ["transact", { comparisons: [], thens: [{ kind: "put", key, value }] }],
		gives: { holds: true },
		typed: [["txn", /^SUCCESS/]],
	},
	[commands.COMPACT]: {
		example: { number: 5 },
		means: (model, { number }) => model.answer({ kind: "compact", revision: number }),
		draw: (random, { revision }) => ({ number: Math.max(0, revision + 1 - random.below(8)) }),
		boardCall: ["compact", { revision: 1 }],
		method: ["compact", { revision: 1, timeoutMs }],
		typed: [["compact 1", /FUTURE_REVISION/]],
	},
	[commands.GRANT]: {
		example: { number: 60 },
		means: (model, { number }, lease) => ({
			...model.answer({ kind: "grant", lease, seconds: number }),
			result: lease,
		}),
		draw: () => ({ number: LEASE_SECONDS }),
		boardCall: ["grant", { seconds: 1 }],
		method: ["grant", { seconds: 60, timeoutMs }],
		gives: { createRevision: 0 },
		typed: [["lease grant 60", /^[1-9]\d*$/]],
	},
	[commands.REVOKE]: {
		example: { number: LEASE },
		means: revoke,
		draw: someLease,
		boardCall: ["revoke", { lease: 1 }],
		method: ["revoke", { lease: 1, timeoutMs }],
		typed: [["lease revoke 999", /LEASE_NOT_FOUND/]],
	},
	[commands.EXPIRE]: { example: { number: LEASE }, means: revoke },
	[commands.CHECKPOINT]: { example: { number: LEASE }, means: nothing },
};

/** The numbers of all commands. */
export const OPERATIONS: readonly number[] = Array.from({ length: commands.COMMANDS.length - 1 }, (_, at) => at + 1);

/** Clients and leaders send these commands by themselves, in every run of the simulator that has sessions and leases. */
const AUTOMATIC: readonly number[] = [commands.REGISTER, commands.CLOSE, commands.EXPIRE, commands.CHECKPOINT];
/** The commands that a program calls. */
export const CALLED: readonly number[] = OPERATIONS.filter((operation) => !AUTOMATIC.includes(operation));
/**
 * The commands that need a higher cluster level than the first. The lists of the releases and test/host/cli/commands.txt
 * name the other commands one by one, and take these from their samples.
 */
export const LATER: readonly number[] = CALLED.filter((operation) => commands.COMMANDS[operation].level > 1);

const SOURCE = readFileSync(new URL("../../../core/command.ts", import.meta.url), "utf8");

/** @returns the name of a command's constant. A trait or a column may have the same number, but is declared later */
export function nameOf(operation: number): string {
	return new RegExp(`export const (\\w+) = ${operation};`).exec(SOURCE)?.[1] ?? `command ${operation}`;
}

/** @returns the name of a command in core/wire/messages.cddl and in the golden vectors */
export function ruleOf(operation: number): string {
	return nameOf(operation).toLowerCase().replaceAll("_", "-");
}

export function sampleOf(operation: number): Sample {
	return SAMPLES[operation] ?? assert.fail(`add a sample of ${nameOf(operation)} to ${SAMPLES_FILE}`);
}

export function argumentsOf(given: Partial<Arguments>): Arguments {
	return { number: 0, key: "", value: "", ...given };
}

/** @returns the good calls of the samples, by the name of their function. Of two samples with one function, the first counts */
export function callsOf(kind: "boardCall" | "method"): Record<string, Call[1]> {
	const calls = Object.values(SAMPLES).flatMap((sample) => (sample[kind] === undefined ? [] : [sample[kind]]));
	return Object.fromEntries(calls.reverse());
}

/** @returns the command lines of a command's sample, without the word `balsa` */
export function typedLines(operation: number): string[] {
	return sampleOf(operation).typed?.map(([line]) => line) ?? [];
}
