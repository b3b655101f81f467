/**
 * Lines in which clients wait for a lock or for leadership, with the keys of etcd's package `concurrency`. So clients that
 * use the services Lock and Election share them with clients that write these keys themselves, like etcdctl:
 *
 *   printer/2a   created at revision 7    has it
 *   printer/31   created at revision 9    waits for the key above to go
 *
 * The end of a key is the client's lease in hexadecimal digits. The client keeps the lease alive. If the gateway dies, the
 * client stands in the same line through another one, and finds its key there.
 */
import { status } from "@grpc/grpc-js";
import { LEASE_NOT_FOUND } from "../../../core/reasons";
import type { Pair } from "../../../platform/node/client/client";
import { nextKey } from "../../../platform/node/client/data";
import type { Backend } from "../backend";
import { check, Failure, failureOf } from "../failure";
import { leaseOf } from "../keys";
import type { Line, Places } from "../lines";

/** @returns the beginning of the keys of a line */
export function prefixOf(name: Uint8Array): Uint8Array {
	return Buffer.concat([name, Buffer.from("/")]);
}

/** @returns a key, and whether it leads @throws Failure if it is gone */
function placeOf({ places }: Places, key: Buffer): { readonly own: Pair; readonly isFirst: boolean } {
	const own = places.find((place) => key.equals(place.key));
	if (own === undefined) throw failureOf(LEASE_NOT_FOUND);
	return { own, isFirst: own === places[0] };
}

/** @returns the key once it leads; undefined if the client has given up */
async function untilFirst(line: Line, key: Buffer, ended: AbortSignal): Promise<Pair | undefined> {
	const read = await line.read();
	const { isFirst, own } = placeOf(read, key);
	if (isFirst) return own;
	return line.until(read, ended, (now) => {
		const place = placeOf(now, key);
		return place.isFirst ? place.own : undefined;
	});
}

/**
 * Stands in a line until the client is at its front. A client that is in the line already keeps its place.
 * @param ended ends the wait when the client gives up: then its key goes
 * @returns the client's key
 * @throws Failure if the lease has ended
 */
export async function stand(
	backend: Backend,
	name: Uint8Array,
	lease: number,
	value: Uint8Array,
	ended: AbortSignal,
): Promise<Pair> {
	if (lease === 0)
		throw new Failure(status.INVALID_ARGUMENT, "NO_LEASE: the request names no lease; grant one, and keep it alive");
	const key = Buffer.concat([prefixOf(name), Buffer.from(leaseOf(lease).toString(16))]);
	const isNew = { key, target: "createRevision", relation: "=", than: 0 } as const;
	const own = await backend.lines.use(prefixOf(name), async (line) => {
		check(await backend.write((writer) => writer.transact([isNew], [{ kind: "put", key, value, lease }])));
		return untilFirst(line, key, ended);
	});
	if (own !== undefined && !ended.aborted) return own;
	check(await backend.write((writer) => writer.deleteRange(key, nextKey(key))));
	throw new Failure(status.CANCELLED, "the client has ended the call");
}
