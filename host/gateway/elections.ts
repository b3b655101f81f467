/** etcd's Election service. */
import { type ServerWritableStream, status, type UntypedServiceImplementation } from "@grpc/grpc-js";
import { type Operation, type Pair, WatchFailure, withPrefix } from "../../platform/node/client/client";
import type { Backend } from "./backend";
import { unary } from "./calls";
import { check, Failure, toFailure } from "./failure";
import { keyValueOf } from "./keys";
import { lineOf, prefixOf, stand } from "./line";

interface LeaderKey {
	readonly name: Buffer;
	readonly key: Buffer;
	readonly rev: number;
	readonly lease: number;
}

interface CampaignRequest {
	readonly name: Buffer;
	readonly lease: number;
	readonly value: Buffer;
}

interface LeaderRequest {
	readonly name: Buffer;
}

/** Changes the key of a leader. @returns `holds`: false if it no longer leads with that key, and nothing was changed */
async function changeAsLeader(
	backend: Backend,
	leader: LeaderKey | null,
	change: (key: Uint8Array) => Operation,
	timeoutMs: number,
): Promise<{ readonly header: object; readonly holds: boolean }> {
	if (leader === null) throw new Failure(status.INVALID_ARGUMENT, '"leader" field must be provided');
	const { key, rev } = leader;
	const leads = { key, target: "createRevision", relation: "=", than: rev } as const;
	const answer = check(await backend.write((client) => client.transact([leads], [change(key)], [], timeoutMs)));
	return { header: backend.header(answer), holds: answer.holds };
}

/** Follows an election from its present state on. @param tell gets each leader, and each value that a leader proclaims */
async function follow(
	{ client, watcher }: Backend,
	name: Uint8Array,
	signal: AbortSignal,
	tell: (leader: Pair, revision: number) => void,
): Promise<void> {
	const now = await lineOf(client, name);
	let [leader] = now.places;
	if (leader !== undefined) tell(leader, now.revision);
	const changes = watcher.watch(...withPrefix(prefixOf(name)), { revision: now.revision + 1, signal });
	for await (const { events, revision } of changes) {
		const ofLeader = events.filter(({ key }) => leader === undefined || Buffer.compare(key, leader.key) === 0);
		if (ofLeader.length === 0) continue;
		const last = ofLeader[ofLeader.length - 1];
		// Without its key, the next one in the line leads. The history tells which one that was at this revision.
		leader = last.isDeletion ? (await lineOf(client, name, revision)).places[0] : last;
		if (leader !== undefined) tell(leader, revision);
	}
}

async function observe(backend: Backend, call: ServerWritableStream<LeaderRequest, object>): Promise<void> {
	const ending = new AbortController();
	call.on("cancelled", () => ending.abort());
	const now = await backend.now();
	while (!ending.signal.aborted) {
		try {
			await follow(backend, call.request.name, ending.signal, (leader, revision) => {
				call.write({ header: backend.header(now, revision), kv: keyValueOf(leader) });
			});
		} catch (error) {
			// The history is too short to follow each change. The present leader is told again.
			if (!(error instanceof WatchFailure) && toFailure(error).code !== status.OUT_OF_RANGE) throw error;
		}
	}
}

export function electionService(backend: Backend): UntypedServiceImplementation {
	return {
		Campaign: unary<CampaignRequest>(async ({ lease, name, value }, timeoutMs, ended) => {
			const found = await stand(backend, name, lease, value, ended);
			const leader = { name, key: Buffer.from(found.key), rev: found.createRevision, lease };
			if (value.equals(found.value)) return { header: backend.header(await backend.now()), leader };
			// The candidate was in the line before, with another value.
			const put = (key: Uint8Array) => ({ kind: "put", key, value, lease }) as const;
			return { header: (await changeAsLeader(backend, leader, put, timeoutMs)).header, leader };
		}),
		Proclaim: unary<{ readonly leader: LeaderKey | null; readonly value: Buffer }>(
			async ({ leader, value }, timeoutMs) => {
				const put = (key: Uint8Array) => ({ kind: "put", key, value, lease: leader?.lease ?? 0 }) as const;
				const { header, holds } = await changeAsLeader(backend, leader, put, timeoutMs);
				if (!holds) throw new Failure(status.UNKNOWN, "election: not leader");
				return { header };
			},
		),
		Leader: unary<LeaderRequest>(async ({ name }) => {
			const now = await backend.now();
			const { places, revision } = await lineOf(backend.client, name);
			if (places.length === 0) throw new Failure(status.UNKNOWN, "election: no leader");
			return { header: backend.header(now, revision), kv: keyValueOf(places[0]) };
		}),
		Observe: (call: ServerWritableStream<LeaderRequest, object>) =>
			void observe(backend, call).catch((error) => call.emit("error", toFailure(error))),
		Resign: unary<{ readonly leader: LeaderKey | null }>(async ({ leader }, timeoutMs) => {
			const { header } = await changeAsLeader(backend, leader, (key) => ({ kind: "delete", key }), timeoutMs);
			return { header };
		}),
	};
}
