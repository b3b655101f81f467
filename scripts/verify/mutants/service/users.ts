/**
 * Mistakes with users and sessions (docs/internals/design.md#users). They are not in the list of pitfalls: numbers from
 * 390 on.
 */
import type { Mutant } from "../mutant.ts";

export const USER_MUTANTS: readonly Mutant[] = [
	{
		id: "390",
		name: "a member judges users by its snapshot before it has applied its log",
		oracle: "S5",
		why: "after a restart it obeys a key that was removed",
		edits: [
			{
				in: "Admission.isSettled",
				find: "(raft.termStartIndex > 0 || raft.answeredTerm > 0) && this.hasApplied(this.settledIndex)",
				replace: "true",
			},
		],
	},
	{
		id: "390b",
		name: "a user's local read needs no leader",
		oracle: "S5",
		why: "a member that is cut off obeys a key that was removed",
		edits: [
			{ in: "Admission.fitRead", find: "fields[REQUEST_OPERATION] === OPERATION_LOCAL_GET", replace: "false" },
			{ in: "Admission.fitRead", find: "fields[REQUEST_OPERATION] === OPERATION_LOCAL_RANGE", replace: "false" },
		],
	},
	{
		id: "390c",
		name: "a user's order needs no leader",
		oracle: "S5",
		why: "at a member that is cut off, a removed administrator adds a key of the cluster",
		edits: [{ in: "Admission.admits", find: "!this.isOrder(operation)", replace: "true" }],
	},
	{
		id: "391",
		name: "an answer is sealed for the client that has the endpoint now",
		oracle: "S5",
		why: "another user reads the events of a watch",
		edits: [{ in: "Visitors.seal", find: "recipient !== ANYONE", replace: "false" }],
	},
	{
		id: "391b",
		name: "an answer leaves although the user's record has changed",
		oracle: "S5",
		why: "the next user with that id reads it",
		edits: [{ in: "Guard.finds", find: "this.caller === caller", replace: "true" }],
	},
	{
		id: "392",
		name: "a user writes in any session",
		oracle: "S5",
		why: "the owner's next write is acknowledged and not applied",
		edits: [{ in: "Admission.screen", find: "!this.isOwn(session.nonceHigh)", replace: "false" }],
	},
	{
		id: "393",
		name: "a lease is judged without the entries in the log",
		oracle: "S5",
		why: "its end deletes keys outside the user's prefix",
		edits: [{ in: "Admission.isLeaseSettled", find: "this.hasApplied(this.attached[at])", replace: "true" }],
	},
	{
		id: "393b",
		name: "a write is judged while the removal of its user is in the log",
		oracle: "S5",
		why: "it is applied after the removal",
		edits: [{ in: "Admission.screenKeys", find: "this.awaitIndex(this.raft.log.lastIndex + 1);", replace: "" }],
	},
	{
		id: "394",
		name: "the records of users are in every range",
		oracle: "S5",
		why: "the deletion of all keys removes all users",
		edits: [{ in: "Range.hideUsers", find: "mayReachUsers(this.bytes, this.offset, this.length)", replace: "false" }],
	},
	{
		id: "394b",
		name: "any write of an administrator reaches a record",
		oracle: "S5",
		why: "a caller of the gateway makes a user an administrator",
		edits: [
			{ in: "Admission.screenKeys", find: "operation !== DELETE && operation !== COMPARE_AND_PUT", replace: "false" },
		],
	},
	{
		id: "395",
		name: "an opening is applied although a session that may have applied it has ended",
		oracle: "S5",
		why: "a late copy of a write is applied twice",
		edits: [{ in: "Sessions.open", find: "since < this.forgottenIndex", replace: "false" }],
	},
	{
		id: "396",
		name: "the leader refuses a retry without asking its session",
		oracle: "S5",
		why: "an earlier client takes an applied write for refused",
		edits: [{ in: "deny", find: "isOwn && row[SEQUENCE] <= session.sequence", replace: "false" }],
	},
	{
		id: "396b",
		name: "a client believes a refusal after an attempt without an answer",
		oracle: "S5",
		why: "an earlier member denies a write that was applied",
		edits: [{ in: "onSilence", find: "doubt(call, call.target);", replace: "" }],
	},
];
