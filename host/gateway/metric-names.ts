/** The numbers of a node's status that Prometheus gets, with their names, units and meanings. */
import { LEADER } from "../../core/raft/data/role";
import { STATUS_AGE_UNKNOWN } from "../../core/wire/status";
import type { Status } from "../../platform/node/client/client";

export interface NodeMetric {
	/** After `balsa_`. The name of a counter ends in `_total`; a counter begins again at 0 when its node boots. */
	readonly name: string;
	readonly help: string;
	/** @returns undefined if the node does not report the number */
	readonly of: (status: Status) => number | undefined;
}

const seconds = (ms: number | undefined) => (ms === undefined || ms === STATUS_AGE_UNKNOWN ? undefined : ms / 1000);

/** By the name of the status (core/wire/status.ts): the numbers that are exported as they are. */
const PLAIN: { readonly [column: string]: readonly [name: string, help: string] } = Object.freeze({
	addressMoves: ["address_moves_total", "How often the node changed the address at which it reaches a member."],
	appliedIndex: ["applied_index", "Last entry of the log that the node has applied."],
	bootEpoch: ["boots", "Boots of the node since it was formatted. Counters begin at 0 with each."],
	calls: ["calls_pending", "Calls of clients that wait for their answer at the node."],
	chunkBytesAllocated: ["js_chunk_bytes_allocated_total", "Bytes that the JavaScript engine of a board has allocated."],
	collections: ["js_collections_total", "Garbage collections of a board's JavaScript engine."],
	commitIndex: ["commit_index", "Last entry of the log that the node knows to be committed."],
	datagramsDropped: ["datagrams_dropped_total", "Datagrams that the node refused as damaged, foreign or old."],
	datagramsForOthers: ["datagrams_for_others_total", "Datagrams that came here and were for another member."],
	datagramsReceived: ["datagrams_received_total", "Datagrams that the node has received."],
	datagramsSent: ["datagrams_sent_total", "Datagrams that the node has sent."],
	draining: ["draining", "1 while the node refuses leadership."],
	electionsBegun: ["elections_begun_total", "Elections that the node has begun."],
	electionsWon: ["elections_won_total", "How often the node became leader."],
	entriesApplied: ["entries_applied_total", "Entries that the node has applied."],
	flashProgrammedBytes: ["flash_programmed_bytes_total", "Bytes that the node has written to its flash."],
	flashPrograms: ["flash_programs_total", "Writes of the node to its flash."],
	heapBytes: ["heap_size_bytes", "Memory of a board's JavaScript engine."],
	heapUsedBytes: ["heap_used_bytes", "The part of this memory that is in use."],
	keys: ["keys", "Keys in the store."],
	lastIndex: ["last_index", "Last entry of the node's log."],
	liveBytes: ["live_bytes", "Bytes of all keys and values."],
	notBelieved: ["messages_not_believed_total", "Messages of members that were impossible or claimed too much."],
	quiet: ["quiet", "1 while the node rests, because nothing happens in the cluster."],
	refusal: ["refusal_reason", "Why the node refuses to serve, a number of core/reasons.ts; 0 if it serves."],
	revision: ["current_revision", "Latest revision of the store at the node."],
	sessions: ["sessions", "Sessions of clients."],
	singleCopy: ["single_copy", "1 at a leader that alone holds all committed entries in its state."],
	slotsAllocated: ["js_slots_allocated_total", "Values that the JavaScript engine of a board has allocated."],
	snapshotIndex: ["snapshot_index", "Last entry that the node's latest snapshot includes."],
	snapshotsInstalled: ["snapshots_installed_total", "Snapshots that the node got from another member."],
	snapshotsTaken: ["snapshots_taken_total", "Snapshots that the node has written of its own state."],
	stateHash: ["state_hash", "Checksum of the state. It is the same on all members with the same applied index."],
	term: ["term", "Term of the node."],
});

export const NODE_METRICS: readonly NodeMetric[] = [
	{ name: "has_leader", help: "1 if the node knows a leader.", of: ({ leader }) => (leader === 0 ? 0 : 1) },
	{ name: "is_leader", help: "1 if the node leads.", of: ({ role }) => (role === LEADER ? 1 : 0) },
	{
		name: "leader_age_seconds",
		help: "Time since the node heard the leader; at the leader, since a majority answered it.",
		of: ({ leaderAgeMs }) => seconds(leaderAgeMs),
	},
	{
		name: "flash_life_seconds",
		help: "Time until the flash is worn out, if the node writes as much as since its boot; missing in the first hour.",
		of: ({ flashDays }) => (flashDays > 0 ? flashDays * 86_400 : undefined),
	},
	{ name: "uptime_seconds", help: "Time since the node booted.", of: ({ uptimeMs }) => seconds(uptimeMs) },
	...Object.entries(PLAIN).map(([column, [name, help]]) => ({ name, help, of: (status: Status) => status[column] })),
];
