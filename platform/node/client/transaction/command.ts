/** Transactions as plain values. */
import { transact as begin } from "../../../../core/client/store-calls.ts";
import { TransactionBuilder } from "../../../../core/client/transaction-builder.ts";
import {
	EQUAL,
	GREATER,
	LESS,
	NOT_EQUAL,
	TARGET_COUNT,
	TARGET_CREATE_REVISION,
	TARGET_LEASE,
	TARGET_MOD_REVISION,
	TARGET_VALUE,
	TARGET_VERSION,
} from "../../../../core/program.ts";
import { DONE } from "../../../../core/reasons.ts";
import { checkType, wholeOf } from "../../arguments.ts";
import { type Answer, badRequest, type RangeAnswer, refusal } from "../answers.ts";
import { type Connection, LIMITS } from "../connection.ts";
import { bytesOf, type Data, NO_END } from "../data.ts";
import { checkedRange, type RangeOptions } from "../range.ts";

const TARGETS = Object.freeze({
	version: TARGET_VERSION,
	createRevision: TARGET_CREATE_REVISION,
	modRevision: TARGET_MOD_REVISION,
	lease: TARGET_LEASE,
	count: TARGET_COUNT,
	value: TARGET_VALUE,
});
const RELATIONS = Object.freeze({ "=": EQUAL, "!=": NOT_EQUAL, "<": LESS, ">": GREATER });

/** One key, or with `to` the range from `key` up to `to`, exclusive. An empty `to` means that the range has no end. */
export interface Keys {
	readonly key: Data;
	readonly to?: Data;
}

/**
 * A condition that must hold for a key, or for every key of a range. A missing key has no value, and 0 for each number.
 * The target `count` is the number of keys.
 */
export type Comparison = Keys & { readonly relation: keyof typeof RELATIONS } & (
		| { readonly target: Exclude<keyof typeof TARGETS, "value">; readonly than: number }
		| { readonly target: "value"; readonly than: Data }
	);

export type Operation =
	| { readonly kind: "put"; readonly key: Data; readonly value: Data; readonly lease?: number }
	| ({ readonly kind: "delete" } & Keys)
	/** Sees the operations before it, and none of those after it. */
	| ({ readonly kind: "get" } & Keys & Omit<RangeOptions, "revision">);

export interface TransactionAnswer extends Answer {
	/** True if the comparisons held, so that the first list of operations was applied. */
	readonly holds: boolean;
	/** The result of each "get" of the applied list. A read may fail although the transaction is done: see its reason. */
	readonly reads: readonly RangeAnswer[];
}

/**
 * Converts bounds to the format of core/program.ts, where a zero byte replaces an empty key.
 * @param name for errors
 */
function boundsOf(keys: Keys, name: string): [key: Uint8Array, end: Uint8Array] {
	checkType(keys, name, "object");
	const key = bytesOf(keys.key, `${name}.key`);
	if (keys.to === undefined) return [key, new Uint8Array(0)];
	const end = bytesOf(keys.to, `${name}.to`);
	return [key.length === 0 ? NO_END : key, end.length === 0 ? NO_END : end];
}

/** @throws TypeError unless the word is one of these */
function checkWord(word: string, name: string, words: readonly string[]): void {
	if (!words.includes(word)) throw new TypeError(`${name} must be one of "${words.join('", "')}"`);
}

/** @returns as for `TransactionBuilder.compare` */
function addComparison(builder: TransactionBuilder, comparison: Comparison, name: string): number {
	const [key, end] = boundsOf(comparison, name);
	const { relation, target, than } = comparison;
	checkWord(target, `${name}.target`, Object.keys(TARGETS));
	checkWord(relation, `${name}.relation`, Object.keys(RELATIONS));
	const value = target === "value" ? bytesOf(than, `${name}.than`) : new Uint8Array(0);
	const number = target === "value" ? 0 : wholeOf(than, `${name}.than`);
	const [what, how] = [TARGETS[target], RELATIONS[relation]];
	return builder.compare(what, how, number, key, 0, key.length, end, 0, end.length, value, 0, value.length);
}

function addOperation(builder: TransactionBuilder, operation: Operation, name: string): number {
	const [key, end] = boundsOf(operation, name);
	if (operation.kind === "delete") return builder.delete(key, 0, key.length, end, 0, end.length);
	if (operation.kind === "get") {
		// The read is no part of the command. Check its options now, so that wrong ones prevent the write.
		checkedRange({ ...operation, revision: 0 }, `${name}.`);
		return DONE;
	}
	checkWord(operation.kind ?? "put", `${name}.kind`, ["put", "delete", "get"]);
	const value = bytesOf(operation.value, `${name}.value`);
	return builder.put(wholeOf(operation.lease ?? 0, `${name}.lease`), key, 0, key.length, value, 0, value.length);
}

/**
 * Writes a transaction.
 * @returns DONE, or the reason why it does not fit a request
 * @throws TypeError or BadNumber that names what is wrong
 */
function build(
	builder: TransactionBuilder,
	comparisons: readonly Comparison[],
	thens: readonly Operation[],
	elses: readonly Operation[],
): number {
	let reason = DONE;
	const addAll = <Item>(
		items: readonly Item[],
		name: string,
		add: (builder: TransactionBuilder, item: Item, name: string) => number,
	) => {
		checkType(items, name, "array");
		for (let at = 0; at < items.length && reason === DONE; at++) reason = add(builder, items[at], `${name}[${at}]`);
	};
	addAll(comparisons, "comparisons", addComparison);
	addAll(thens, "thens", addOperation);
	builder.otherwise();
	addAll(elses, "elses", addOperation);
	return reason;
}

/** @returns the command of a transaction, or the answer that refuses it */
export function built(
	comparisons: readonly Comparison[],
	thens: readonly Operation[],
	elses: readonly Operation[],
): TransactionBuilder | Answer {
	const builder = new TransactionBuilder(LIMITS.requestBytes);
	try {
		const reason = build(builder, comparisons, thens, elses);
		return reason === DONE ? builder : refusal(reason);
	} catch (error) {
		return badRequest(error);
	}
}

/** Sends the builder's transaction. */
export async function commit(
	connection: Connection,
	builder: TransactionBuilder,
	timeoutMs?: number,
): Promise<Answer & { holds: boolean }> {
	return connection.call(
		timeoutMs,
		(client, call) => begin(client, call, builder),
		(call) => ({ holds: call?.holds ?? false, version: 0 }),
	);
}
