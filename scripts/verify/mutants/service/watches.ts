/** Mistakes with watches: pitfall 74. */
import type { Mutant } from "../mutant.ts";

export const WATCH_MUTANTS: readonly Mutant[] = [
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
		id: "74c",
		name: "an answer tells the store's revision, though its page is full",
		oracle: "S5",
		why: "etcd#15220: progress passes the events that are still to come, and a reconnect skips them",
		edits: [
			{
				in: "Watches.look",
				find: "answers.begin(call, DONE, changes.revision, READ_RESPONSE)",
				replace: "answers.begin(call, DONE, Math.max(changes.revision, this.store.revision), READ_RESPONSE)",
			},
		],
	},
	{
		id: "74d",
		name: "a watch that has waited long enough is told the store's revision without another look",
		oracle: "S5",
		why: "etcd#15220: the event that came in the same moment is skipped",
		edits: [
			{
				in: "Watches.look(call, isOver)",
				find: "const end = changes.write(this.range, first, calls.limits[call], calls.flags[call], store.revision, page, limit);",
				replace: `
					const isQuiet = isOver && this.count > 0;
					const end = isQuiet ? 0 : changes.write(this.range, first, calls.limits[call], calls.flags[call], store.revision, page, limit);
					if (isQuiet) Object.assign(changes, { count: 0, isMore: false, revision: Math.max(first - 1, this.store.revision) });
				`,
			},
		],
	},
	{
		id: "74e",
		name: "a node that is behind begins a watch at its own next revision",
		oracle: "S5",
		why: "etcd#20221: a client that changes to that node gets older events once more",
		edits: [
			{
				in: "Watches.begin",
				find: "const isQuestion = calls.revisions[call] === 0;",
				replace: "const isQuestion = calls.revisions[call] === 0 || calls.revisions[call] > this.store.revision + 1;",
			},
		],
	},
	{
		id: "74f",
		name: "an answer without events tells the revision of a node that is behind",
		oracle: "S5",
		why: "etcd#20221: the client goes back to it, and gets what follows once more",
		edits: [
			{
				in: "Changes.write",
				find: "this.revision = Math.max(first - 1, present);",
				replace: "this.revision = present;",
			},
		],
	},
	{
		id: "74g",
		name: "a full page ends within a revision, and the client does not hear of it",
		oracle: "S5",
		why: "half of a transaction is applied, and then all of it",
		edits: [{ in: "Changes.write", find: "this.isMore = true; return at;", replace: "return at;" }],
	},
	{
		id: "74h",
		name: "a client forgets how much of a transaction it has when it asks for the rest",
		oracle: "S5",
		why: "a transaction that is longer than a datagram never ends",
		edits: [
			{
				in: "Watch.next",
				find: "this.skip = event.modRevision === this.first ? this.skip + 1 : 1;",
				replace: "this.skip = 0;",
			},
		],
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
	{
		id: "74j",
		name: "a watch that waits is moved past what its node has applied",
		oracle: "S5",
		why: "the node notes the next revision before it has looked at the last one",
		edits: [
			{
				in: "Watches.look",
				find: "calls.revisions[call] = store.revision + 1;",
				replace: "calls.revisions[call] = store.revision + 2;",
			},
		],
	},
	{
		id: "74k",
		name: "the strings of waiting calls are moved, and their places are not",
		oracle: "S5",
		why: "a watch then waits for the events of other keys",
		edits: [{ in: "CallStrings.compact", find: "offsets[next] = end;", replace: "" }],
	},
	{
		id: "74l",
		name: "a client stays at a node that is cut off",
		oracle: "L",
		why: "the node answers, but never has an event",
		edits: [{ in: "Watch.next", find: "if (this.hasWaited && isCutOff) this.leave(0);", replace: "" }],
	},
	{
		id: "74m",
		name: "a resting leader lets a watch wait",
		oracle: "L",
		why: "it cannot tell its age, so the client does not know whether it would hear of a change",
		edits: [{ in: "isIdle", find: "if (node.quiescence.watches > 0) return false;", replace: "" }],
	},
];
