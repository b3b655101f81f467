/** Mistakes in the window of writes (docs/internals/design.md#a-window-of-writes). */
import type { Mutant } from "../mutant.ts";

export const WINDOW_MUTANTS: readonly Mutant[] = [
	{
		id: "161",
		name: "a command of a window is applied behind a gap",
		oracle: "S5",
		why: "the missing one is then refused as old",
		edits: [{ in: "Sessions.advance", find: "sequence !== session.sequence + 1", replace: "false" }],
	},
	{
		id: "161b",
		name: "a window keeps one reply too few",
		oracle: "S5",
		why: "the oldest write learns no outcome",
		edits: [
			{
				in: "Sessions.advance",
				find: "session.kept < position ? session.kept + 1 : position",
				replace: "position - 1",
			},
		],
	},
	{
		id: "161c",
		name: "a retry must repeat the position too",
		oracle: "S5",
		why: "an applied write is refused as another request",
		edits: [
			{
				in: "Store.apply(index, type, bytes, offset, length)",
				find: "crc32c(0, bytes, start, end - start)",
				replace: "crc32c(0, bytes, offset, length)",
			},
		],
	},
	{
		id: "161d",
		name: "a session keeps its window when it writes alone",
		oracle: "S5",
		why: "its rows then stand for other numbers",
		edits: [
			{
				in: "Store.apply(index, type, bytes, offset, length)",
				find: "session.kept = 0",
				replace: "session.lastIndex = index",
			},
		],
	},
	{
		id: "161e",
		name: "a session that lost its window still reads it",
		oracle: "S5",
		why: "it gets the replies of another",
		edits: [{ in: "Windows.take", find: "if (owner !== null) owner.kept = 0;", replace: "" }],
	},
	{
		id: "161f",
		name: "any session takes the window of another",
		oracle: "S5",
		why: "a lost answer then makes an outcome unknown",
		edits: [{ in: "Windows.take", find: "index - this.protection", replace: "index" }],
	},
	{
		id: "161g",
		name: "a snapshot's kept replies are not loaded",
		oracle: "S5",
		why: "that replica answers a retry in another way",
		edits: [
			{
				in: "StoreReader.takeKeptReply",
				find: "if (this.isLoading) this.store.sessions.restoreReply(this.row);",
				replace: "",
			},
		],
	},
	{
		id: "161h",
		name: "a new session inherits the window of an evicted one",
		oracle: "S5",
		why: "it has replies to commands that it never sent",
		edits: [{ in: "Sessions.removeAt", find: "gone.kept = 0;", replace: "" }],
	},
	{
		id: "161i",
		name: "a client sends no positions",
		oracle: "S5",
		why: "the store forgets replies that it still waits for",
		edits: [{ in: "Attempts.positionOf", find: "call.sequence - this.pending[0].sequence", replace: "0" }],
	},
	{
		id: "161j",
		name: "a lost reply counts as a refusal",
		oracle: "S5",
		why: "the write was applied",
		edits: [{ in: "outcome", find: "if (reason === SEQUENCE_STALE) return OUTCOME_UNKNOWN;", replace: "" }],
	},
	{
		id: "161k",
		name: "a client closes its session behind open writes",
		oracle: "S5",
		why: "their replies end with it",
		edits: [
			{
				in: "Attempts.sendWrites",
				find: "call.command === REGISTER || call.command === CLOSE || session.isSpent()",
				replace: "session.isSpent()",
			},
		],
	},
	{
		id: "161l",
		name: "a client without a window goes on trying",
		oracle: "B",
		why: "half of its entries are wasted",
		edits: [{ in: "Attempts.narrow", find: "this.width = 1 - WRITES_ALONE;", replace: "" }],
	},
	{
		id: "161m",
		name: "a call that has ended stays in the table that finds repeated requests",
		oracle: "L",
		why: "a repetition joins it, and gets no answer",
		edits: [{ in: "Calls.close", find: "origin === ORIGIN_CLIENT", replace: "false" }],
	},
	{
		id: "161n",
		name: "a repeated write that finds no session slot is refused for good",
		oracle: "S5",
		why: "an earlier copy was applied, so a program that tries again writes twice",
		edits: [
			{ in: "Registrations.admitOpening", find: "this.promise() === DONE ? DONE : BUSY", replace: "this.promise()" },
			{ in: "outcome", find: "reason === SESSION_LIMIT", replace: "false" },
		],
	},
	{
		id: "161o",
		name: "a session that a late registration has opened again is trusted",
		oracle: "S5",
		why: "it has no history, so a copy of a write is applied again",
		edits: [{ in: "Sessions.mayHaveForgotten", find: "session.sequence === 0", replace: "false" }],
	},
	{
		id: "161p",
		name: "a write is proposed behind a late registration",
		oracle: "S5",
		why: "that opens its ended session again, and it is applied twice",
		edits: [
			{ in: "Registrations.mayReopen", find: "answers.calls.isRegistering(answers.request.fields)", replace: "false" },
		],
	},
	{
		id: "161q",
		name: "a new leader proposes a write behind entries that it has not applied",
		oracle: "S5",
		why: "one of them may be a late registration",
		edits: [{ in: "Registrations.mayReopen", find: "first < raft.termStartIndex", replace: "false" }],
	},
	{
		id: "161r",
		name: "a registration is no use of its session",
		oracle: "S5",
		why: "a late write opens the session again after its close",
		edits: [{ in: "Sessions.open", find: "since === index", replace: "false" }],
	},
	{
		id: "161s",
		name: "a client takes a new nonce while a write may still be applied",
		oracle: "S5",
		why: "that write can overwrite a later one",
		edits: [{ in: "Session.gone", find: "this.writes !== SETTLED", replace: "false" }],
	},
	{
		id: "161t",
		name: "at level 7, the store trusts a session that was opened again",
		oracle: "S5",
		why: "the leader no longer checks, so a write is applied twice",
		edits: [{ in: "Sessions.open", find: "this.mayHaveForgotten(known, since)", replace: "false" }],
	},
];
