/**
 * An empty etcd has revision 1, and its clients take 0 for "no revision". A watch that begins there begins again "from
 * now on" after a lost connection, and the first candidate of an election finds itself among its predecessors. An empty
 * Balsa has revision 0. So the gateway writes and deletes a key there, before it answers its first call.
 */

import type { handleUnaryCall, UntypedServiceImplementation } from "@grpc/grpc-js";
import { KEY_NOT_FOUND } from "../../core/reasons.ts";
import type { Answer, BalsaClient, Pair } from "../../platform/node/client/client.ts";
import { unary } from "./calls.ts";
import { check } from "./failure.ts";

type Unary = handleUnaryCall<unknown, object>;

const FIRST_KEY = Buffer.from("balsa/first");

/** @returns true for the two events of that key, which no watch tells */
export function isFirstKey({ key, modRevision }: Pair): boolean {
	return modRevision <= 2 && FIRST_KEY.equals(key);
}

/** @returns the service with unary methods that first let the store leave revision 0. Streams ask `Backend.present` */
export function afterFirstRevision(
	backend: { leaveFirstRevision(timeoutMs: number): Promise<void> },
	service: UntypedServiceImplementation,
): UntypedServiceImplementation {
	const leave = unary((_request, timeoutMs) => backend.leaveFirstRevision(timeoutMs).then(() => ({})));
	const after = (handle: Unary): Unary => {
		return (call, respond) => leave(call, (error) => (error ? respond(error) : handle(call, respond)));
	};
	// Only the handler of a unary method has a second parameter.
	const methods = Object.entries(service).map(([name, handle]) => [
		name,
		handle.length === 2 ? after(handle as Unary) : handle,
	]);
	return Object.fromEntries(methods);
}

/** Writes the first two revisions, unless somebody else has begun. @throws Failure if the cluster does not answer */
export async function writeFirstRevisions(client: BalsaClient): Promise<Answer> {
	const isNew = { key: FIRST_KEY, target: "version", relation: "=", than: 0 } as const;
	check(await client.transact([isNew], [{ kind: "put", key: FIRST_KEY, value: "" }]));
	const answer = await client.delete(FIRST_KEY);
	return answer.reason === KEY_NOT_FOUND ? answer : check(answer);
}
