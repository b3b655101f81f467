/** Mistakes with sessions, watches and numbers in JavaScript: pitfalls 71 to 74. */
import type { Mutant } from "../mutant.ts";

export const CLIENT_MUTANTS: readonly Mutant[] = [
	{
		id: "71",
		name: "the store applies a repeated command again",
		oracle: "S5",
		why: "it notes the session's last number and never compares it",
		edits: [
			{
				in: "Store.apply",
				find: "if (sequence <= session.sequence) return this.sessions.repeat(session, sequence, request, this.replyWith(DONE));",
				replace: "",
			},
		],
	},
	{
		id: "71b",
		name: "a client's retry takes a new sequence number",
		oracle: "S5",
		why: "after a lost response the store takes the second attempt for a second command",
		edits: [
			{
				in: "Client.nextDatagram",
				find: "this.datagramLength = this.datagrams.write(call, attempts.session, attempts.positionOf(call), receiver, pageBytes);",
				replace: `
					if (call.operation === OPERATION_WRITE && call.attempts > 0) call.sequence = attempts.session.nextSequence();
					this.datagramLength = this.datagrams.write(call, attempts.session, attempts.positionOf(call), receiver, pageBytes);
				`,
			},
		],
	},
	{
		id: "71c",
		name: "the store applies an earlier command of a session that comes late",
		oracle: "S5",
		why: "it compares only the last number, so a copy of an earlier command counts as new",
		edits: [{ in: "Store.apply", find: "sequence <= session.sequence", replace: "sequence === session.sequence" }],
	},
	{
		id: "57d",
		name: "a client reports a change of members as refused when no response came in time",
		oracle: "S5",
		why: "the change may have been made, or may still be; a caller that believes the refusal repeats it on another list of members",
		edits: [
			{
				in: "onDeadline",
				find: "operation === OPERATION_WRITE || operation === OPERATION_CHANGE",
				replace: "operation === OPERATION_WRITE",
			},
		],
	},
	{
		id: "68e",
		name: "a transfer to any member looks for a member with the id 0",
		oracle: "L",
		why: "it finds a free place, and no node there can lead",
		edits: [
			{
				in: "Requests.transfer",
				find: "id === 0 ? NOBODY : this.raft.configuration.slotOf(id)",
				replace: "this.raft.configuration.slotOf(id)",
			},
		],
	},
	{
		id: "72",
		name: "a replica does not load the sessions of a snapshot",
		oracle: "S4",
		why: "it applies or refuses repeated commands that the others answer from memory",
		edits: [
			{
				in: "StoreReader.readSession",
				find: "if (this.isLoading) readRow(row, this.store.sessions.append(id));",
				replace: "",
			},
		],
	},
	{
		id: "72b",
		name: "a snapshot does not tell when a session was last used",
		oracle: "S4",
		why: "a replica that loads the snapshot evicts another session than the others",
		edits: [{ in: "readRow(row, session)", find: "row.getFloat64(40, true)", replace: "session.id" }],
	},
	{
		id: "72c",
		name: "a replica does not evict sessions that it looked up lately",
		oracle: "S4",
		why: "the order of eviction depends on a cache, which is empty after a restart",
		edits: [
			{
				in: "Sessions.victim",
				find: "if (index - session.lastIndex <= this.protection) continue;",
				replace: `
					if (index - session.lastIndex <= this.protection) continue;
					if (this.lines[session.id % LINES] === session && session !== this.table[0]) continue;
				`,
			},
		],
	},
	{
		id: "73",
		name: "the index of a record on flash has 32 bits",
		oracle: "S2",
		why: "packing a number above 2^32 into words loses its high half",
		edits: [
			{ in: "Log.stageBody", find: "(firstIndex - indexLow) / U32 + length * 0x10000", replace: "length * 0x10000" },
		],
	},
	{
		id: "73b",
		name: "a node reads the term of an entry as a signed number",
		oracle: "S2",
		why: "a term from 2^31 on is negative, and below all others",
		edits: [
			{ in: "raft/Log.stage", find: "view.getUint32(at + 4, true)", replace: "view.getUint32(at + 4, true) | 0" },
		],
	},
	{
		id: "73c",
		name: "a node cuts the commit index of a message to 32 signed bits",
		oracle: "S4",
		why: "from 2^31 on the index is negative, and from 2^32 on it is another one",
		edits: [{ in: "onAppendRequest", find: "fields[APPEND_COMMIT_INDEX]", replace: "fields[APPEND_COMMIT_INDEX] | 0" }],
	},
	{
		id: "73d",
		name: "a replica applies entries read ahead from flash after they were replaced",
		oracle: "S4",
		why: "it trusts the buffer from one turn to the next",
		edits: [
			{
				in: "Applier.apply",
				find: "this.storedEnd = 0;",
				replace: "",
			},
		],
	},
	{
		id: "73e",
		name: "the ring gives up entries that are not written yet",
		oracle: "S2",
		why: "it reuses bytes that the flash and a peer still need",
		edits: [{ in: "onAppendRequest", find: "node.persistence.durableIndex", replace: "node.log.lastIndex" }],
	},
	{
		id: "74",
		name: "a watch may begin at the compacted revision",
		oracle: "S5",
		why: "etcd#18089, etcd#19179: the deletions of that revision are forgotten, and nobody says so",
		edits: [
			{
				in: "Watches.look",
				find: "first <= store.history.compacted",
				replace: "first < store.history.compacted",
			},
		],
	},
	{
		id: "74b",
		name: "a watch that falls behind the history goes on with what is left",
		oracle: "S5",
		why: "etcd#17529: events are lost across a compaction, where the client must be told",
		edits: [{ in: "Watches.look", find: "first <= store.history.compacted", replace: "false" }],
	},
	{
		id: "74i",
		name: "a node that begins from a snapshot does not know where its history begins",
		oracle: "S5",
		why: "etcd#15271: a watch of a forgotten revision is served after a restart, without its events",
		edits: [
			{
				in: "StoreReader.begin",
				find: "store.history.compacted = this.compacted;",
				replace: "",
			},
		],
	},
];
