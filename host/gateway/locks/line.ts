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
import { LEASE_NOT_FOUND } from "../../../core/reasons.ts";
import type { Pair } from "../../../platform/node/client/client.ts";
import { nextKey } from "../../../platform/node/client/data.ts";
import type { Backend } from "../backend.ts";
import { check, Failure, failureOf } from "../failure.ts";
import { leaseOf } from "../keys.ts";
import type { Line, Places } from "../lines.ts";

/** The time of the lease that etcd grants to a request without one. */
export const OWN_LEASE_SECONDS = 60;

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

/** As etcd does for a request without a lease: it grants one, and keeps it alive only while the client waits. */
async function withOwnLease(backend: Backend, wait: (lease: number) => Promise<Pair>): Promise<Pair> {
	const { lease } = check(await backend.write((writer) => writer.grant(OWN_LEASE_SECONDS)));
	const keepAlive = () => backend.client.keepAlive(lease).catch(() => undefined);
	const timer = setInterval(keepAlive, (OWN_LEASE_SECONDS * 1000) / 3).unref();
	try {
		return await wait(lease);
	} catch (error) {
		await endOwnLease(backend, lease);
		throw error;
	} finally {
		clearInterval(timer);
	}
}

/** A cluster has few leases. If this fails, the lease ends by itself. */
export async function endOwnLease(backend: Backend, lease: number): Promise<void> {
	await backend.write((writer) => writer.revoke(lease)).catch(() => undefined);
}

/**
 * Stands in a line until the client is at its front. A client that is in the line already keeps its place.
 * @param lease 0 for a new one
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
	if (lease === 0) return withOwnLease(backend, (own) => stand(backend, name, own, value, ended));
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
