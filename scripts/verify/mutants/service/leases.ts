/** Mistakes with leases of clients: when they end, and what a keep-alive proves (core/replica/kv/lease-clock.ts). */
import type { Mutant } from "../mutant.ts";

export const LEASE_MUTANTS: readonly Mutant[] = [
	{
		id: "130",
		name: "a keep-alive renews a lease without asking a quorum",
		oracle: "S4",
		why: "a deposed leader answers, and the next leader knows nothing of it (etcd#15247)",
		edits: [
			{
				in: "Queries.begin(call, operation)",
				find: "isLeaderRead(operation)",
				replace: "operation >= 30 ? (this.serve(call), DONE) : isLeaderRead(operation)",
			},
		],
	},
	{
		id: "130b",
		name: "a lease can be kept alive while its end is under way",
		oracle: "S4",
		why: "the holder is promised its full time, and then the entry is applied",
		edits: [{ in: "LeaseClock.keepAlive", find: "if (this.isEntryUnderWay(id)) return WAITS;", replace: "" }],
	},
	{
		id: "130c",
		name: "a leader that leads again goes on with the deadlines of its earlier term",
		oracle: "S4",
		why: "another leader may have renewed the leases in the meantime",
		edits: [{ in: "LeaseClock.isCounting", find: "this.times.fill(0);", replace: "" }],
	},
	{
		id: "130d",
		name: "a leader counts leases before it has applied an entry of its term",
		oracle: "S4",
		why: "it goes on from a noted time that an entry before its own has removed",
		edits: [
			{
				in: "LeaseClock.isCounting",
				find: "raft.role !== LEADER || raft.appliedIndex < raft.termStartIndex",
				replace: "raft.role !== LEADER",
			},
		],
	},
	{
		id: "130e",
		name: "a lease ends after its time by the leader's clock, which may be fast",
		oracle: "S4",
		why: "the holder's clock may be slow, and it still believes that it has the lease",
		edits: [
			{
				in: "LeaseClock.lengthMs",
				find: "Math.ceil(seconds * this.secondMs()) + 2",
				replace: "seconds * 1000",
			},
		],
	},
	{
		id: "130o",
		name: "members forget the bound of their clocks if there are no lease reads",
		oracle: "S4",
		why: "after a restart the leader allows for less drift than the clocks have",
		edits: [
			{
				in: "ConfigurationCodec.write",
				find: "fields[5] > 0 || fields[6] !== DRIFT_PER_MILLE || fields[7] > 0",
				replace: "fields[5] > 0 || fields[7] > 0",
			},
		],
	},
	{
		id: "130f",
		name: "a lease may live shorter than an election lasts",
		oracle: "L",
		why: "whenever a leader dies, all holders lose their leases before they find the next one",
		edits: [{ in: "LeaseClock.lengthMs", find: "Math.max(ms, 2 * electionMsMax)", replace: "ms" }],
	},
	{
		id: "130g",
		name: "an end that was refused is never tried again",
		oracle: "L",
		why: "a full log or a transfer that failed leaves the lease and its keys forever",
		edits: [
			{
				in: "LeaseClock.checkAll",
				find: "dueMs = raft.nowMs + raft.configuration.heartbeatMs;",
				replace: "dueMs = Infinity;",
			},
		],
	},
	{
		id: "130h",
		name: "all leases that are over end at once",
		oracle: "B",
		why: "the entries take the log from the clients",
		edits: [{ in: "kv/ENTRIES_MAX", find: "4", replace: "64" }],
	},
	{
		id: "130i",
		name: "a cluster with leases quiesces",
		oracle: "L",
		why: "nobody counts the time while the leader sleeps, so the lease of a holder that died never ends",
		edits: [{ in: "isIdle", find: "if (node.quiescence.leases.count > 0) return false;", replace: "" }],
	},
	{
		id: "130j",
		name: "a keep-alive leaves the noted remaining time in the log",
		oracle: "S4",
		why: "the next leader goes on from the note and ends the lease too early",
		edits: [{ in: "LeaseClock.keepAlive", find: "noted !== checkpoint", replace: "false" }],
	},
	{
		id: "130k",
		name: "a leader does not note the remaining time again after it went on from a note",
		oracle: "L",
		why: "the third leader begins where the second one began, and the lease never ends (etcd#17132)",
		edits: [
			{
				in: "LeaseClock.checkpointMs",
				find: "this.leases.remaining[slot] || seconds",
				replace: "this.leases.remaining[slot] > 0 ? 0 : seconds",
			},
		],
	},
	{
		id: "130l",
		name: "a snapshot lacks the noted remaining time of leases",
		oracle: "S4",
		why: "a node that was restored from it has another state than the others",
		edits: [{ in: "StoreReader.readLease", find: "this.store.leases.note(id, remaining);", replace: "" }],
	},
	{
		id: "130m",
		name: "a lease is granted for more seconds than the store can hold",
		oracle: "S3",
		why: "2^32 seconds become 0, and no node can read the snapshot",
		edits: [{ in: "Store.grant", find: "seconds === 0 || seconds > U32_MAX", replace: "seconds === 0" }],
	},
	{
		id: "130n",
		name: "a client ends a lease as if it were the leader",
		oracle: "S4",
		why: "the entry needs no session, so it ends the lease of somebody else without a trace",
		edits: [{ in: "Store.check", find: "(traits & OF_LEADER) !== 0", replace: "false" }],
	},
	{
		id: "130p",
		name: "a keep-alive of an exact lease is answered without giving it its time again",
		oracle: "S4",
		why: "the holder counts from this request, and the leader from an earlier one",
		edits: [
			{
				in: "LeaseClock.keepAlive(id, wantsExact)",
				find: "this.restart(slot);",
				replace: "if (!wantsExact) this.restart(slot);",
			},
		],
	},
	{
		id: "130q",
		name: "a new leader deducts the election from the time of an exact lease",
		oracle: "S4",
		why: "after a transfer, the last leader may have renewed it a moment ago",
		edits: [
			{
				in: "LeaseClock.checkAll",
				find: "this.restart(slot);",
				replace:
					"{ this.restart(slot); if (this.leases.remaining[slot] === this.leases.seconds[slot]) this.times[2 * slot + 1] -= 1200; }",
			},
		],
	},
	{
		id: "130s",
		name: "the checkpoint of a lease of values is rounded down",
		oracle: "S4",
		why: "the leaders together count less than the lease's time, and its values expire early",
		edits: [
			{
				in: "LeaseClock.checkpointOf",
				find: "Math.ceil(leftMs / this.secondMs())",
				replace: "Math.max(1, Math.floor(leftMs / this.secondMs()) - 1)",
			},
		],
	},
];
