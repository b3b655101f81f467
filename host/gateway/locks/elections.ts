/** etcd's Election service. */
import { type ServerWritableStream, status, type UntypedServiceImplementation } from "@grpc/grpc-js";
import type { Operation, Pair } from "../../../platform/node/client/client.ts";
import type { Backend } from "../backend.ts";
import { unary } from "../calls.ts";
import { check, Failure, toFailure } from "../failure.ts";
import { keyValueOf } from "../keys.ts";
import type { Line, Places } from "../lines.ts";
import { prefixOf, stand } from "./line.ts";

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

type ObserveCall = ServerWritableStream<LeaderRequest, object>;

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

/** Tells the present leader, each later one, and each value that a leader proclaims. A slow client gets only the latest. */
async function observe(backend: Backend, call: ObserveCall, line: Line, ended: AbortSignal): Promise<void> {
	let now = await line.read();
	let told: Pair | undefined;
	const tell = (latest: Places): undefined => {
		now = latest;
		const [leader] = now.places;
		if (leader === undefined || call.writableNeedDrain || ended.aborted) return;
		if (told?.modRevision === leader.modRevision && Buffer.compare(told.key, leader.key) === 0) return;
		told = leader;
		call.write({ header: backend.header(backend.latest, now.revision), kv: keyValueOf(leader) });
	};
	call.on("drain", () => tell(now));
	tell(now);
	await line.until(now, ended, tell);
}

function serveObserver(backend: Backend, call: ObserveCall): void {
	const ending = new AbortController();
	const fail = (error: unknown) => {
		if (!ending.signal.aborted) call.emit("error", toFailure(error));
		ending.abort();
	};
	call.on("cancelled", () => ending.abort());
	backend.leadership.demand(call, fail);
	backend
		.present()
		.then(() => backend.lines.use(prefixOf(call.request.name), (line) => observe(backend, call, line, ending.signal)))
		.catch(fail);
}

export function electionService(backend: Backend): UntypedServiceImplementation {
	return {
		Campaign: unary<CampaignRequest>(async ({ lease, name, value }, timeoutMs, ended) => {
			const found = await stand(backend, name, lease, value, ended);
			const leader = { name, key: Buffer.from(found.key), rev: found.createRevision, lease: found.lease };
			if (value.equals(found.value)) return { header: backend.header(await backend.present()), leader };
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
			const now = await backend.present();
			const { places, revision } = await backend.lines.use(prefixOf(name), (line) => line.read());
			if (places.length === 0) throw new Failure(status.UNKNOWN, "election: no leader");
			return { header: backend.header(now, revision), kv: keyValueOf(places[0]) };
		}),
		Observe: (call: ObserveCall) => serveObserver(backend, call),
		Resign: unary<{ readonly leader: LeaderKey | null }>(async ({ leader }, timeoutMs) => {
			const { header } = await changeAsLeader(backend, leader, (key) => ({ kind: "delete", key }), timeoutMs);
			return { header };
		}),
	};
}
