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
import { LEASE_NOT_FOUND } from "../../core/reasons";
import { type BalsaClient, type Pair, WatchFailure, withPrefix } from "../../platform/node/client/client";
import { nextKey } from "../../platform/node/client/data";
import type { Backend } from "./backend";
import { check, Failure, failureOf } from "./failure";
import { leaseOf } from "./keys";

/** So often a client that waits looks whether its own key is still there. */
const LOOK_MS = 5000;

interface Line {
	/** The one that was created first leads. */
	readonly places: readonly Pair[];
	readonly revision: number;
}

/** @param at revision, 0 for the latest @returns the keys of a line in the order of their creation */
export async function lineOf(client: BalsaClient, name: Uint8Array, at = 0): Promise<Line> {
	const { pairs, revision } = check(await client.range(...withPrefix(prefixOf(name)), { revision: at }));
	return { places: [...pairs].sort((one, other) => one.createRevision - other.createRevision), revision };
}

/** @returns the beginning of the keys of a line */
export function prefixOf(name: Uint8Array): Uint8Array {
	return Buffer.concat([name, Buffer.from("/")]);
}

/** Waits until a key is gone, but not longer than until the next look. */
async function untilGone(client: BalsaClient, key: Uint8Array, revision: number, ended: AbortSignal): Promise<void> {
	const signal = AbortSignal.any([ended, AbortSignal.timeout(LOOK_MS)]);
	try {
		for await (const _ of client.watch(key, undefined, { revision, withoutPuts: true, signal })) return;
	} catch (error) {
		// The history does not reach back to the revision. A look at the line tells whether the key is gone.
		if (!(error instanceof WatchFailure)) throw error;
	}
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
	const { client } = backend;
	if (lease === 0)
		throw new Failure(status.INVALID_ARGUMENT, "NO_LEASE: the request names no lease; grant one, and keep it alive");
	const key = Buffer.concat([prefixOf(name), Buffer.from(leaseOf(lease).toString(16))]);
	const isNew = { key, target: "createRevision", relation: "=", than: 0 } as const;
	check(await backend.write((writer) => writer.transact([isNew], [{ kind: "put", key, value, lease }])));
	for (;;) {
		const { places, revision } = await lineOf(client, name);
		if (ended.aborted) break;
		const at = places.findIndex((place) => Buffer.compare(place.key, key) === 0);
		if (at < 0) throw failureOf(LEASE_NOT_FOUND);
		if (at === 0) return places[0];
		await untilGone(backend.watcher, places[at - 1].key, revision + 1, ended);
	}
	check(await backend.write((writer) => writer.deleteRange(key, nextKey(key))));
	throw new Failure(status.CANCELLED, "the client has ended the call");
}
