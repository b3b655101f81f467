/** Mistakes with leases and transfers of leadership: pitfalls 38 to 41 and 68 to 70. */
import type { Mutant } from "../mutant.ts";

export const LEADERSHIP_MUTANTS: readonly Mutant[] = [
	{
		id: "38",
		name: "a lease counts from the responses, not from when the round was sent",
		oracle: "S5",
		why: "a late response extends a lease that the voter's promise no longer covers",
		edits: [
			{ in: "holdsLease(node)", find: "lease.openedSinceMs(held)", replace: "Math.max(...node.progress.contactMs)" },
		],
	},
	{
		id: "39",
		name: "the lease holds on during a transfer, and after one",
		oracle: "S5",
		why: "the leader orders the target to campaign while other voters still hold their promise to the lease",
		edits: [
			{
				in: "holdsLease",
				find: "configuration.leaseMs === 0 || node.role !== LEADER || node.transfer.target !== NOBODY",
				replace: "configuration.leaseMs === 0 || node.role !== LEADER",
			},
			{ in: "holdsLease", find: "if (lease.targets !== 0 && mayOrderBeObeyed(node)) return false;", replace: "" },
		],
	},
	{
		id: "39b",
		name: "after an aborted transfer the lease returns before the target has answered",
		oracle: "S5",
		why: "the order may still be on its way to a target that has heard no later round",
		edits: [
			{ in: "holdsLease", find: "if (lease.targets !== 0 && mayOrderBeObeyed(node)) return false;", replace: "" },
		],
	},
	{
		id: "39c",
		name: "voters follow an order that they know to be void",
		oracle: "S5",
		why: "they vote against a leader whose later round they answered, and which holds its lease",
		edits: [{ in: "isTransferVote", find: "isAhead(sequence, node.answeredRound)", replace: "sequence > 0" }],
	},
	{
		id: "40",
		name: "a lease has no margin for clock drift",
		oracle: "S5",
		why: "the lease is as long as the voters' promise, so it outlives the promise on a slower clock",
		edits: [
			{
				in: "Configuration.isSound",
				find: "this.leaseMs * (1000 + this.driftPerMille) > (this.electionMsMin - 2) * (1000 - this.driftPerMille)",
				replace: "this.leaseMs > this.electionMsMin",
			},
		],
	},
	{
		id: "40b",
		name: "a lease ends only with its leader's term",
		oracle: "S5",
		why: "a leader that was suspended serves old data although another member leads",
		edits: [
			{
				in: "holdsLease",
				find: "node.nowMs - lease.openedSinceMs(held) < configuration.leaseMs",
				replace: "lease.openedSinceMs(held) > -Infinity",
			},
		],
	},
	{
		id: "40c",
		name: "the lease ignores a pause that no clock counted",
		oracle: "S5",
		why: "the lease still holds by the leader's clock, but others have elected a new leader",
		edits: [{ in: "paused", find: "node.lease.forget();", replace: "" }],
	},
	{
		id: "41",
		name: "a voter that restarts votes at once",
		oracle: "S5",
		why: "it has forgotten the leader that it heard, and with it the promise behind the lease",
		edits: [
			{
				in: "Raft.start",
				find: "if (this.configuration.leaseMs > 0) this.noVoteUntilMs = nowMs + this.configuration.electionMsMin;",
				replace: "",
			},
		],
	},
	{
		id: "41b",
		name: "a voter forgets its promise when the term changes",
		oracle: "S5",
		why: "a late response takes it to a term without a leader, where its vote is free",
		edits: [{ in: "onVoteRequest", find: "ordered || !hearsLeader(node)", replace: "true" }],
	},
	{
		id: "68",
		name: "a transfer outlives the leader's term",
		oracle: "L",
		why: "when the node leads again it refuses proposals, and nothing ends the transfer",
		edits: [{ in: "becomeFollower", find: "endTransfer(node);", replace: "" }],
	},
	{
		id: "68f",
		name: "a quiescent leader looks for a successor before it wakes its peers",
		oracle: "L",
		why: "all of them seem to be silent, so a leader that is about to stop hands over to none of them",
		edits: [
			{
				in: "transferLeadership",
				find: "wakeGroup(node); const chosen = target === NOBODY ? chooseTarget(node, 0) : target;",
				replace: "const chosen = target === NOBODY ? chooseTarget(node, 0) : target; wakeGroup(node);",
			},
		],
	},
	{
		id: "69",
		name: "proposals are accepted during a transfer",
		oracle: "L",
		why: "the target never catches up with the log, or the proposals are lost with the leader's term",
		edits: [{ in: "transferLeadership", find: "node.proposals.close();", replace: "" }],
	},
	{
		id: "69b",
		name: "a leader refuses proposals after an aborted transfer",
		oracle: "L",
		why: "the leader keeps leading, and serves no client",
		edits: [{ in: "endTransfer", find: "node.proposals.open();", replace: "" }],
	},
	{
		id: "70",
		name: "the target of a transfer probes for pre-votes first",
		oracle: "L",
		why: "members that hear the leader refuse, so no transfer ever succeeds",
		edits: [
			{
				in: "onTimeoutNow",
				find: "startElection(node, sequence)",
				replace: "startPreVote(node)",
			},
		],
	},
	{
		id: "70b",
		name: "a node follows a stale TimeoutNow",
		oracle: "S5",
		why: "an order that was given up long ago makes another leader",
		edits: [{ in: "onTimeoutNow", find: "isAhead(sequence, node.answeredRound)", replace: "sequence > 0" }],
	},
	{
		id: "70c",
		name: "voters refuse the votes of a transfer while they hear the leader",
		oracle: "L",
		why: "stickiness stays in force, so the target raises the term and loses the election",
		edits: [
			{
				in: "isTransferVote",
				find: "term === node.answeredTerm + 1 && isAhead(sequence, node.answeredRound)",
				replace: "false",
			},
		],
	},
	{
		id: "68b",
		name: "a leader hands over to a higher priority again and again, whatever the outcome",
		oracle: "L",
		why: "a member that drains, or comes and goes, stops all proposals with each heartbeat",
		edits: [
			{
				in: "considerHandOver",
				find: "if (nowMs - transfer.stableSinceMs < timeouts * configuration.electionMsMax) return;",
				replace: "",
			},
		],
	},
	{
		id: "68c",
		name: "a node never campaigns while another has a higher priority",
		oracle: "L",
		why: "when the preferred leader is dead, no node leads",
		edits: [
			{
				in: "onElectionTimeout",
				find: "isUsedUp || !mayCampaign(node)",
				replace: "isUsedUp || !mayCampaign(node) || node.priorityDelayMs > 0",
			},
		],
	},
	{
		id: "68d",
		name: "orders to drain have no number",
		oracle: "L",
		why: "a late copy of an order that was lifted drains the node again, unnoticed",
		edits: [
			{ in: "followDrainOrder", find: "if (order !== (node.drainOrder + 1) % ORDERS) return CONFLICT;", replace: "" },
		],
	},
	{
		id: "69c",
		name: "a draining target does not refuse an order to lead",
		oracle: "L",
		why: "the leader refuses proposals for a whole election timeout without need",
		edits: [
			{
				in: "onTimeoutNow",
				find: "if (node.persistence.afterTerm() === 0) sendTimeoutNow(node, message.sender, sequence);",
				replace: "",
			},
		],
	},
];
