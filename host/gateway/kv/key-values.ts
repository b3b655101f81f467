/** etcd's KV service. A write that must also read is a transaction of one operation. */
import type { UntypedServiceImplementation } from "@grpc/grpc-js";
import type { Backend } from "../backend.ts";
import { unary } from "../calls.ts";
import { check } from "../failure.ts";
import { keysOf, leaseOf, revisionOf } from "../keys.ts";
import type { DeleteRequest, OperationRequest, PutRequest, RangeRequest, TransactionRequest } from "../messages.ts";
import { requireLease } from "./admission.ts";
import { keeps } from "./changes.ts";
import { range, requireKey } from "./reads.ts";
import { Transactions } from "./transaction.ts";
import { validatePut, validateRange } from "./validation.ts";

/** @returns the response to an operation, as if it had come without a transaction */
async function alone(transactions: Transactions, operation: OperationRequest, timeoutMs: number): Promise<object> {
	const { header, responses } = await transactions.run({ compare: [], success: [operation], failure: [] }, timeoutMs);
	return { ...Object.values(responses[0])[0], header };
}

export function keyValueService(backend: Backend): UntypedServiceImplementation {
	const transactions = new Transactions(backend);
	return {
		Range: unary<RangeRequest>(async (request, timeoutMs) => {
			validateRange(request);
			return range(backend, request, timeoutMs);
		}),
		Put: unary<PutRequest>(async (request, timeoutMs) => {
			validatePut(request);
			// Outside a transaction, etcd looks for the lease before it looks for the key.
			if (request.ignore_value) await requireLease(backend.client, request.lease, timeoutMs);
			if (request.prev_kv || keeps(request)) return alone(transactions, { request_put: request }, timeoutMs);
			const { key, lease, value } = request;
			const answer = await backend.write((client) => client.put(key, value, timeoutMs, leaseOf(lease)));
			return { header: backend.header(check(answer)) };
		}),
		DeleteRange: unary<DeleteRequest>(async (request, timeoutMs) => {
			requireKey(request.key);
			if (request.prev_kv) return alone(transactions, { request_delete_range: request }, timeoutMs);
			const { from, to } = keysOf(request);
			const answer = check(await backend.write((client) => client.deleteRange(from, to, timeoutMs)));
			return { header: backend.header(answer), deleted: answer.count };
		}),
		Txn: unary<TransactionRequest>((request, timeoutMs) => transactions.run(request, timeoutMs)),
		Compact: unary<{ revision: number }>(async ({ revision }, timeoutMs) => {
			const answer = await backend.write((client) => client.compact(revisionOf(revision), timeoutMs));
			return { header: backend.header(check(answer)) };
		}),
	};
}
