/** What is wrong with a request whatever the store holds. The errors come in etcd's order, and for both branches. */
import { status } from "@grpc/grpc-js";
import { KEY_NOT_FOUND, REQUEST_TOO_LARGE, TOO_MANY_OPERATIONS } from "../../../core/reasons.ts";
import { etcdFailure, Failure, failureOf } from "../failure.ts";
import { contains, type Keys, keysOf } from "../keys.ts";
import type { CompareRequest, OperationRequest, PutRequest, RangeRequest, TransactionRequest } from "../messages.ts";
import { requireKey } from "./reads.ts";

/** etcd's limit for each list. A nested transaction has what the longest list around it leaves. */
const LIST_MAX = 128;
/** Comparisons and operations at all depths. etcd's limit alone lets nested lists hold tens of thousands. */
const ITEMS_MAX = 512;
/** protobufjs writes 100 levels of messages. A nested transaction takes two, and the keys of a read three more. */
const DEPTH_MAX = 48;
/** No command has room for a longer key, and the gateway compares the keys of a transaction often. */
const KEY_BYTES_MAX = 1024;

export function duplicateKey(): Failure {
	return etcdFailure(status.INVALID_ARGUMENT, "duplicate key given in txn request", "BAD_REQUEST");
}

/** The value of an enumeration arrives as a number if it has no name. */
function requireNames(fields: { readonly [name: string]: unknown }): void {
	for (const [name, value] of Object.entries(fields))
		if (typeof value !== "string")
			throw new Failure(status.INVALID_ARGUMENT, `BAD_REQUEST: etcd's API has no ${name} ${value}`, "BAD_REQUEST");
}

function validateKeys(key: Buffer, end?: Buffer): void {
	requireKey(key);
	if (Math.max(key.length, end?.length ?? 0) > KEY_BYTES_MAX) throw failureOf(REQUEST_TOO_LARGE);
}

export function validateRange({ key, range_end, sort_order, sort_target }: RangeRequest): void {
	validateKeys(key, range_end);
	requireNames({ sort_order, sort_target });
}

export function validatePut({ ignore_lease, ignore_value, key, lease, value }: PutRequest): void {
	validateKeys(key);
	if (ignore_value && value.length > 0) throw etcdFailure(status.INVALID_ARGUMENT, "value is provided");
	if (ignore_lease && lease !== 0) throw etcdFailure(status.INVALID_ARGUMENT, "lease is provided");
}

function validateComparison({ key, range_end, result, target }: CompareRequest): void {
	validateKeys(key, range_end);
	requireNames({ result, target });
}

/** @param most items of each list @returns the number of its items at all depths */
function validateItems({ compare, failure, success }: TransactionRequest, most: number, depth = 0): number {
	const longest = Math.max(compare.length, success.length, failure.length);
	if (longest > most || depth > DEPTH_MAX) throw failureOf(TOO_MANY_OPERATIONS);
	compare.forEach(validateComparison);
	let items = compare.length + success.length + failure.length;
	for (const { request_delete_range, request_put, request_range, request_txn } of [...success, ...failure]) {
		if (request_range) validateRange(request_range);
		else if (request_put) validatePut(request_put);
		else if (request_delete_range) validateKeys(request_delete_range.key, request_delete_range.range_end);
		else if (request_txn) items += validateItems(request_txn, most - longest, depth + 1);
		// These are etcd's words for an empty operation.
		else throw failureOf(KEY_NOT_FOUND);
		if (items > ITEMS_MAX) throw failureOf(TOO_MANY_OPERATIONS);
	}
	return items;
}

/**
 * Refuses a list that may put a key twice, or put and delete it. Like etcd, it overlooks a deletion without an end, and
 * one in a later nested transaction. `admit` finds those in the branch that is taken.
 * @returns what the list may change
 */
function validateChanges(operations: readonly OperationRequest[]): { puts: Buffer[]; deletions: Keys[] } {
	const deletions = operations
		.flatMap(({ request_delete_range }) => (request_delete_range ? [keysOf(request_delete_range)] : []))
		.filter(({ to }) => to.length > 0);
	const puts: Buffer[] = [];
	const add = (keys: readonly Buffer[]) => {
		const isTaken = (key: Buffer) => puts.some((put) => put.equals(key)) || deletions.some((one) => contains(one, key));
		if (keys.some(isTaken)) throw duplicateKey();
		puts.push(...keys);
	};
	for (const { request_txn } of operations) {
		if (!request_txn) continue;
		// Only one of the branches runs, so both may change the same key.
		const branches = [request_txn.success, request_txn.failure].map(validateChanges);
		add(branches.flatMap((branch) => branch.puts));
		deletions.push(...branches.flatMap((branch) => branch.deletions));
	}
	for (const { request_put } of operations) if (request_put) add([request_put.key]);
	return { puts, deletions };
}

export function validateTransaction(request: TransactionRequest): void {
	validateItems(request, LIST_MAX);
	validateChanges(request.success);
	validateChanges(request.failure);
}
