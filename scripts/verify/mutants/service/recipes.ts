/** Mistakes with locks, elections, counters, queues and barriers that are made of leases and transactions (core/client/recipes). */
import type { Mutant } from "../mutant.ts";

export const RECIPE_MUTANTS: readonly Mutant[] = [
	{
		id: "150",
		name: "a program takes a lock when only one other stands before it",
		oracle: "S5",
		why: "that one has the lock",
		edits: [
			{
				in: "Line.acquireWith",
				find: "await this.waiters(repeat)",
				replace: "(await this.waiters(repeat)).filter((_, at, all) => all.length !== 2 || at === 1)",
			},
		],
	},
	{
		id: "150b",
		name: "a program that shares a lock does not wait for one that has it alone",
		oracle: "S5",
		why: "readers see what a writer has half done",
		edits: [{ in: "Line.acquireWith", find: "isSharing(last.key)", replace: "true" }],
	},
	{
		id: "150c",
		name: "a program takes a lock although its own key in the wait queue is gone",
		oracle: "S5",
		why: "its token is no longer valid, and the next one takes the lock too",
		edits: [
			{
				in: "Line.acquireWith",
				find: "while (last && last.token !== token) last = waiters.pop();",
				replace: "while (last && last.token !== token) last = waiters.pop(); last ??= waiters;",
			},
		],
	},
	{
		id: "150d",
		name: "a holder relies on its lease from the answer on",
		oracle: "S5",
		why: "the cluster counts from the request, so the next program has the lock before the holder gives it up",
		edits: [
			{
				in: "KeptLease.keep",
				find: "this.untilMs = answer.sentMs + seconds * 1000;",
				replace: "this.untilMs = this.driver.nowMs() + seconds * 1000;",
			},
		],
	},
	{
		id: "150e",
		name: "a holder that cannot reach the cluster relies on its lease until it hears that it is over",
		oracle: "S5",
		why: "it hears nothing, and the next program has the lock meanwhile",
		edits: [{ in: "KeptLease.isAlive", find: "this.driver.nowMs() < this.untilMs", replace: "this.untilMs > 0" }],
	},
	{
		id: "150f",
		name: "an election names the last candidate as the leader",
		oracle: "S5",
		why: "the first waiter leads",
		edits: [
			{
				in: "Election.leader",
				find: "(await this.line.waiters((verb) => ask(this.driver, verb)))[0]",
				replace: "(await this.line.waiters((verb) => ask(this.driver, verb))).pop()",
			},
		],
	},
	{
		id: "150g",
		name: "a holder follows only its lease, and not its key",
		oracle: "S5",
		why: "somebody deletes the key, and the next program has the lock beside the first",
		edits: [{ in: "KeptLease.endWith", find: "isGone && this.isAlive()", replace: "false" }],
	},
	{
		id: "150h",
		name: "a program gives up a lock when all leases are in use",
		oracle: "L",
		why: "after a restart of all boards, their old leases still fill the lease slots",
		edits: [{ in: "recipes/mayPass", find: "reason === LEASE_LIMIT", replace: "false" }],
	},
	{
		id: "153",
		name: "a barrier that is closed again at once keeps those that waited",
		oracle: "L",
		why: "they see only that it is closed, and not that it was open",
		edits: [
			{
				in: "Barrier.pass",
				find: "reason === KEY_NOT_FOUND || (closedAt > 0 && createRevision > closedAt)",
				replace: "reason === KEY_NOT_FOUND",
			},
		],
	},
	{
		id: "154",
		name: "a cached value does not report that its key was deleted",
		oracle: "S5",
		why: "the program goes on with a setting that no longer exists",
		edits: [
			{
				in: "CachedValue.keep",
				find: "this.modRevision !== modRevision",
				replace: "this.modRevision > modRevision",
			},
		],
	},
];
