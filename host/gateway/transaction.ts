/**
 * etcd's transactions. Balsa applies comparisons, puts and deletions as a whole, in one revision, and reads nothing
 * meanwhile. So the gateway reads afterwards, from the history. That gives the same answers as reads inside, because the
 * state before the transaction and the state after it never change:
 *
 *   revision 6        what the transaction found
 *   revision 7        what it left
 *
 * An operation sees the keys that operations before it have changed as they are at 7, and all others as they are at 6.
 * No two operations change the same key; Balsa refuses such a transaction, and so does etcd.
 */
import { status } from "@grpc/grpc-js";
import { BAD_REQUEST, TOO_MANY_OPERATIONS } from "../../core/reasons";
import type { Comparison, Operation, Pair } from "../../platform/node/client/client";
import type { Backend } from "./backend";
import { check, etcdFailure, failureOf, unimplemented } from "./failure";
import { contains, type Keys, keysOf, keyValueOf, leaseOf } from "./keys";
import type { CompareRequest, KeysRequest, OperationRequest, TransactionRequest } from "./messages";
import { range, readPast, requireKey, selected } from "./reads";

/** etcd's limit for each list. The cluster has a lower one, but never sees the reads. */
const OPERATIONS_MAX = 128;

const RELATIONS = Object.freeze({ EQUAL: "=", NOT_EQUAL: "!=", LESS: "<", GREATER: ">" } as const);

/** @returns the keys as `BalsaClient.transact` takes them */
function boundsOf(request: KeysRequest): { readonly key: Uint8Array; readonly to?: Uint8Array } {
	requireKey(request.key);
	const { from, isOne, to } = keysOf(request);
	return isOne ? { key: from } : { key: from, to };
}

function comparisonOf(request: CompareRequest): Comparison {
	const { create_revision = 0, lease = 0, mod_revision = 0, target, value = Buffer.alloc(0), version = 0 } = request;
	const common = { ...boundsOf(request), relation: RELATIONS[request.result] };
	if (target === "VALUE") return { ...common, target: "value", than: value };
	if (target === "VERSION") return { ...common, target: "version", than: Math.max(0, version) };
	if (target === "CREATE") return { ...common, target: "createRevision", than: Math.max(0, create_revision) };
	if (target === "MOD") return { ...common, target: "modRevision", than: Math.max(0, mod_revision) };
	return { ...common, target: "lease", than: leaseOf(lease) };
}

/** @returns the operation's change, or nothing if it only reads */
function changesOf({ request_delete_range, request_put, request_txn }: OperationRequest): readonly Operation[] {
	if (request_txn !== undefined) throw unimplemented("a transaction inside a transaction; send one after the other");
	if (request_delete_range !== undefined) return [{ kind: "delete", ...boundsOf(request_delete_range) }];
	if (request_put === undefined) return [];
	const { ignore_lease, ignore_value, key, lease, value } = request_put;
	requireKey(key);
	if (ignore_lease || ignore_value)
		throw unimplemented("a put in a transaction that keeps the value or the lease; put the key by itself");
	return [{ kind: "put", key, value, lease: leaseOf(lease) }];
}

/** What the operations of the applied list saw. */
class Past {
	readonly #backend: Backend;
	readonly #timeoutMs: number;
	/** Revisions of the states before and after the transaction. They are the same if it changed nothing. */
	readonly #before: number;
	readonly #after: number;
	/** The keys that earlier operations have changed. */
	readonly #changed: Keys[] = [];

	constructor(backend: Backend, before: number, after: number, timeoutMs: number) {
		this.#backend = backend;
		this.#before = before;
		this.#after = after;
		this.#timeoutMs = timeoutMs;
	}

	/** @returns the pairs of a range as the next operation sees them */
	async #see(keys: Keys): Promise<readonly Pair[]> {
		const { client } = this.#backend;
		const before = await readPast(client, keys, this.#before, this.#timeoutMs);
		if (this.#changed.length === 0 || this.#before === this.#after) return before;
		const after = await readPast(client, keys, this.#after, this.#timeoutMs);
		const isChanged = ({ key }: Pair) => this.#changed.some((range) => contains(range, key));
		const seen = [...before.filter((pair) => !isChanged(pair)), ...after.filter(isChanged)];
		return seen.sort((one, other) => Buffer.compare(one.key, other.key));
	}

	/** @returns the response to the next operation */
	async respond(operation: OperationRequest, header: object): Promise<object> {
		const { request_delete_range: deletion, request_put: put, request_range: read } = operation;
		if (read !== undefined) {
			requireKey(read.key);
			const pairs = await this.#see(keysOf(read));
			return { response_range: { header, ...selected(pairs, read, pairs.length) } };
		}
		if (put !== undefined) {
			const keys = keysOf({ key: put.key, range_end: Buffer.alloc(0) });
			const [before] = put.prev_kv ? await this.#see(keys) : [];
			this.#changed.push(keys);
			return { response_put: { header, ...(before === undefined ? {} : { prev_kv: keyValueOf(before) }) } };
		}
		if (deletion === undefined) return {};
		const keys = keysOf(deletion);
		const pairs = await this.#see(keys);
		this.#changed.push(keys);
		const prev_kvs = deletion.prev_kv ? pairs.map(keyValueOf) : [];
		return { response_delete_range: { header, deleted: pairs.length, prev_kvs } };
	}
}

/** @returns by operation: the response to a read of an earlier revision. Such a read may fail, so it comes first. */
async function readEarlier(
	backend: Backend,
	operations: readonly OperationRequest[],
	timeoutMs: number,
): Promise<ReadonlyMap<OperationRequest, object>> {
	const found = new Map<OperationRequest, object>();
	for (const operation of operations) {
		const { request_range } = operation;
		if (request_range !== undefined && request_range.revision > 0)
			found.set(operation, { response_range: await range(backend, request_range, timeoutMs) });
	}
	return found;
}

/** Answers a Txn request. */
export async function transact(backend: Backend, request: TransactionRequest, timeoutMs: number): Promise<object> {
	const { compare, failure, success } = request;
	if (Math.max(compare.length, success.length, failure.length) > OPERATIONS_MAX) throw failureOf(TOO_MANY_OPERATIONS);
	const [thens, elses] = [success, failure].map((operations) => operations.flatMap(changesOf));
	const earlier = await readEarlier(backend, [...success, ...failure], timeoutMs);
	await backend.leaveFirstRevision(timeoutMs);
	const comparisons = compare.map(comparisonOf);
	const answer = await backend.write((client) => client.transact(comparisons, thens, elses, timeoutMs));
	if (answer.reason === BAD_REQUEST)
		throw etcdFailure(status.INVALID_ARGUMENT, "duplicate key given in txn request", "BAD_REQUEST");
	const { holds, modRevision, revision } = check(answer);
	const past = new Past(backend, modRevision > 0 ? revision - 1 : revision, revision, timeoutMs);
	const header = backend.header(answer);
	const responses: object[] = [];
	for (const operation of holds ? success : failure)
		responses.push(earlier.get(operation) ?? (await past.respond(operation, { revision })));
	return { header, succeeded: holds, responses };
}
