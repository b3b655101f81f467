/** etcd's Maintenance service. Through a gateway, all clients see the leader. */
import type { ServerWritableStream, UntypedServiceImplementation } from "@grpc/grpc-js";
import { crc32c } from "../../core/bytes.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import { BUSY, NO_LEADER, NOT_A_VOTER, STATE_DIFFERS } from "../../core/reasons.ts";
import type { Pair, Status } from "../../platform/node/client/client.ts";
import { backupText } from "../admin/backup/file.ts";
import { Progress } from "../admin/backup/progress.ts";
import { takeBackup } from "../admin/backup/state.ts";
import { problemsOf } from "../admin/status-problems.ts";
import type { Backend } from "./backend.ts";
import { unary } from "./calls.ts";
import { check, failureOf, toFailure, unimplemented } from "./failure.ts";
import type { Keys } from "./keys.ts";
import { type Query, readWithLatest } from "./kv/reads.ts";

/** The version of etcd whose API this is. Some clients choose by it what they ask for. */
const ETCD_VERSION = "3.4.0";
/** Patroni takes only numbers here. */
export const VERSIONS = Object.freeze({ etcdserver: ETCD_VERSION, etcdcluster: ETCD_VERSION });
/** How long members may take to tell their statuses. */
const STATUS_MS = 1500;
/** How long a backup may take. */
const BACKUP_MS = 10_000;
/** Each reads all keys, and holds them. */
const BACKUPS_MAX = 2;
/** etcd sends parts of this size, too. */
const PART_BYTES = 32 * 1024;

const MEMBER_ID_MAX = 255;

const EVERY_KEY: Keys = Object.freeze({ from: new Uint8Array(0), to: new Uint8Array(0), isOne: false });
const EVERYTHING: Query = Object.freeze({ keys: EVERY_KEY, parts: "pairs", limit: 0 });

/** @returns the leader's status @throws Failure if no member leads */
async function leaderOf(backend: Backend, timeoutMs: number): Promise<Status> {
	const { leader } = await backend.now(timeoutMs);
	const { status: found } = await backend.client.status(leader, timeoutMs);
	if (found?.["role"] !== LEADER) throw failureOf(NO_LEADER);
	return found;
}

function headerOf(backend: Backend, { id, revision, term }: Status): object {
	return backend.header({ member: id, revision, term });
}

async function statusOf(backend: Backend, timeoutMs: number): Promise<object> {
	const found = await leaderOf(backend, timeoutMs);
	const asked = await backend.statuses(Math.min(STATUS_MS, timeoutMs));
	return {
		header: headerOf(backend, found),
		version: `${ETCD_VERSION}+balsa`,
		dbSize: found["liveBytes"],
		dbSizeInUse: found["liveBytes"],
		leader: found["id"],
		raftIndex: found["commitIndex"],
		raftTerm: found["term"],
		raftAppliedIndex: found["appliedIndex"],
		errors: problemsOf(asked).map(({ code, message }) => `${code}: ${message}`),
	};
}

/** @returns a checksum of pairs with all their numbers, which is the same wherever they are the same */
function hashOf(pairs: readonly Pair[]): number {
	let hash = 0;
	for (const { createRevision, key, lease, modRevision, value, version } of pairs) {
		const numbers = Buffer.from([createRevision, modRevision, version, lease, key.length, value.length].join());
		for (const bytes of [numbers, key, value]) hash = crc32c(hash, bytes, 0, bytes.length);
	}
	return hash;
}

/** Sends a backup, in parts (host/admin/backup/file.ts). `balsa restore` makes a new cluster of it. */
async function sendBackup(backend: Backend, call: ServerWritableStream<object, object>): Promise<void> {
	const header = backend.header(await backend.now());
	const bytes = backupText(await takeBackup(backend.client, new Progress(backend.clusterName), BACKUP_MS));
	for (let at = 0; at < bytes.length; at += PART_BYTES) {
		const blob = bytes.subarray(at, at + PART_BYTES);
		call.write({ header, remaining_bytes: bytes.length - at - blob.length, blob });
	}
	call.end();
}

export function maintenanceService(backend: Backend): UntypedServiceImplementation {
	let backups = 0;
	return {
		Status: unary<object>((_request, timeoutMs) => statusOf(backend, timeoutMs)),
		Alarm: unary<{ readonly action: string }>(async ({ action }, timeoutMs) => {
			if (action === "ACTIVATE") throw unimplemented("alarms that clients raise");
			const asked = await backend.statuses(Math.min(STATUS_MS, timeoutMs));
			const corrupt = asked.filter((member) => member.status?.["refusal"] === STATE_DIFFERS);
			return {
				header: backend.header(await backend.now(timeoutMs)),
				// An alarm ends by itself: the member repairs its state.
				alarms: action === "GET" ? corrupt.map(({ id }) => ({ memberID: id, alarm: "CORRUPT" })) : [],
			};
		}),
		Hash: unary<object>(async (_request, timeoutMs) => {
			const found = await leaderOf(backend, timeoutMs);
			return { header: headerOf(backend, found), hash: found["stateHash"] };
		}),
		HashKV: unary<{ readonly revision: number }>(async ({ revision }, timeoutMs) => {
			const { answer, pairs } = await readWithLatest(backend.client, EVERYTHING, Math.max(0, revision), timeoutMs);
			return { header: backend.header(answer), hash: hashOf(pairs) };
		}),
		Snapshot: (call: ServerWritableStream<object, object>) => {
			if (backups === BACKUPS_MAX) return void call.emit("error", failureOf(BUSY));
			backups++;
			sendBackup(backend, call)
				.catch((error) => call.emit("error", toFailure(error)))
				.finally(() => backups--);
		},
		MoveLeader: unary<{ readonly targetID: number }>(async ({ targetID }, timeoutMs) => {
			if (targetID > MEMBER_ID_MAX) throw failureOf(NOT_A_VOTER);
			return { header: backend.header(check(await backend.client.transfer(targetID, timeoutMs))) };
		}),
	};
}
