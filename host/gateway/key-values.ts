/** etcd's KV service, without its transactions. */
import { status, type UntypedServiceImplementation } from "@grpc/grpc-js";
import { KEY_NOT_FOUND, OUTCOME_UNKNOWN } from "../../core/reasons";
import type { Pair } from "../../platform/node/client/client";
import type { Backend } from "./backend";
import { unary } from "./calls";
import { check, etcdFailure, failureOf } from "./failure";
import { keysOf, keyValueOf, leaseOf } from "./keys";
import type { DeleteRequest, PutRequest, RangeRequest, TransactionRequest } from "./messages";
import { range, readPast, requireKey } from "./reads";
import { transact } from "./transaction";

async function put(backend: Backend, request: PutRequest, timeoutMs: number): Promise<object> {
	requireKey(request.key);
	if (request.ignore_value && request.value.length > 0) throw etcdFailure(status.INVALID_ARGUMENT, "value is provided");
	if (request.ignore_lease && request.lease !== 0) throw etcdFailure(status.INVALID_ARGUMENT, "lease is provided");
	if (request.ignore_value || request.ignore_lease) return putPart(backend, request, timeoutMs);
	const { client } = backend;
	const { key, prev_kv, value } = request;
	const lease = leaseOf(request.lease);
	const answer = check(await backend.write((writer) => writer.put(key, value, timeoutMs, lease)));
	const header = backend.header(answer);
	if (!prev_kv || answer.createRevision === answer.modRevision) return { header };
	const [before] = await readPast(client, keysOf({ key, range_end: Buffer.alloc(0) }), answer.revision - 1, timeoutMs);
	return { header, prev_kv: keyValueOf(before) };
}

/** Changes only the value or the lease: it reads the key, and writes it if nobody has changed it meanwhile. */
async function putPart(backend: Backend, request: PutRequest, timeoutMs: number): Promise<object> {
	const { client } = backend;
	const { ignore_lease, ignore_value, key, prev_kv } = request;
	const endMs = performance.now() + timeoutMs;
	while (performance.now() < endMs) {
		const found = await client.get(key, timeoutMs);
		if (found.reason === KEY_NOT_FOUND) throw failureOf(KEY_NOT_FOUND);
		const before: Pair = { ...check(found), key };
		const value = ignore_value ? before.value : request.value;
		const lease = ignore_lease ? before.lease : leaseOf(request.lease);
		const put = { kind: "put", key, value, lease } as const;
		const isSame = { key, target: "modRevision", relation: "=", than: before.modRevision } as const;
		const answer = await backend.write((writer) => writer.transact([isSame], [put], [], timeoutMs));
		if (check(answer).holds)
			return { header: backend.header(answer), ...(prev_kv ? { prev_kv: keyValueOf(before) } : {}) };
	}
	throw failureOf(OUTCOME_UNKNOWN);
}

async function deleteKeys(backend: Backend, request: DeleteRequest, timeoutMs: number): Promise<object> {
	requireKey(request.key);
	const { client } = backend;
	const keys = keysOf(request);
	const answer = check(await backend.write((writer) => writer.deleteRange(keys.from, keys.to, timeoutMs)));
	const response = { header: backend.header(answer), deleted: answer.count };
	if (!request.prev_kv || answer.count === 0) return response;
	const before = await readPast(client, keys, answer.revision - 1, timeoutMs);
	return { ...response, prev_kvs: before.map(keyValueOf) };
}

export function keyValueService(backend: Backend): UntypedServiceImplementation {
	return {
		Range: unary<RangeRequest>((request, timeoutMs) => range(backend, request, timeoutMs)),
		Put: unary<PutRequest>((request, timeoutMs) => put(backend, request, timeoutMs)),
		DeleteRange: unary<DeleteRequest>((request, timeoutMs) => deleteKeys(backend, request, timeoutMs)),
		Txn: unary<TransactionRequest>((request, timeoutMs) => transact(backend, request, timeoutMs)),
		Compact: unary<{ revision: number }>(async ({ revision }, timeoutMs) => {
			const answer = await backend.write((client) => client.compact(Math.max(0, revision), timeoutMs));
			return { header: backend.header(check(answer)) };
		}),
	};
}
