/**
 * Changes the members step by step until they are as requested. Each step reads the leader's members page, and asks to
 * replace exactly that page (compare-and-set). If an answer was lost, or another client changed something, the next
 * page shows it, and the step is planned again.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type Configuration, isVoting, ROLE_NONE } from "../../core/configuration.ts";
import { differences } from "../../core/raft/data/change.ts";
import {
	BAD_CONFIGURATION,
	CHANGE_UNDER_WAY,
	CONFLICT,
	FORBIDDEN,
	LEVEL_NOT_SPOKEN,
	NOT_CAUGHT_UP,
	OUTCOME_UNKNOWN,
	QUORUM_AT_RISK,
	UNREACHABLE,
} from "../../core/reasons.ts";
import type { BalsaClient } from "../../platform/node/client/client.ts";
import {
	type Incarnation,
	incarnationName,
	learnerRole,
	type Membership,
	memberRoleName,
	type Newcomer,
	type Place,
	votingRole,
} from "../../platform/node/client/membership.ts";
import { CommandFailure, EXIT_UNKNOWN, explanationOf, failureOf, refused } from "../terminal/exit.ts";
import { obstacleOf } from "./obstacle.ts";
import { setNumbers } from "./timeouts.ts";

export interface AdministrationOptions {
	/** Time limit of a command, from its first request to its end. */
	readonly timeoutMs: number;
	/** Called with each stage, as text for people. */
	readonly stage: (text: string) => void;
}

/**
 * A member's priority, 0 to PRIORITY_MAX of core/configuration.ts. Members with the highest priority lead when they
 * can.
 */
export interface Priority {
	readonly id: number;
	readonly priority: number;
}

/** The next step after reading the page: a change, a wait for the next page, or the end. */
type Step = Configuration | "wait" | "there";

/** Pause between two reads of the page. */
const LOOK_MS = 100;
/** Time limit of one question or change. A leader that cannot commit notices that within two election timeouts. */
const ASK_MS = 5000;
/** A leader that still has its majority answers within this time, also during an erase. */
const ANSWER_MS_MIN = 2000;
/** What keeps a learner out must last so long, because a process needs a moment to take the cluster's profile. */
const OBSTACLE_MS = 6000;
/** The first of the reasons after which a client may try again (core/reasons.ts). */
const NOW_MIN = 200;

export class Administration {
	readonly #client: BalsaClient;
	readonly #options: AdministrationOptions;
	readonly #endMs: number;
	#stage = "";
	/** Why the command has not finished yet. */
	#reason = UNREACHABLE;
	/** True once the leader has answered. */
	#hasPage = false;
	/** Index of the configuration that a change with unknown outcome was based on, or -1. */
	#unknownIndex = -1;
	/** True if the leader has refused the last change for the time being. */
	#wasRefused = false;
	/** What keeps the learner from catching up, and since when. */
	#obstacle: { readonly failure: CommandFailure; readonly sinceMs: number } | undefined;

	/** Starts the time limit of one command. */
	constructor(client: BalsaClient, options: AdministrationOptions) {
		this.#client = client;
		this.#options = options;
		this.#endMs = performance.now() + options.timeoutMs;
	}

	/** Asks the leader for the members. @throws CommandFailure when the time is over */
	async page(): Promise<Membership> {
		for (;;) {
			const leftMs = this.#leftMs();
			const { membership, reason } = await this.#client.members(leftMs);
			if (membership !== undefined) {
				if (membership.isSettled() && membership.configuration.index > this.#unknownIndex) this.#unknownIndex = -1;
				this.#hasPage = true;
				return membership;
			}
			// No answer in the last moment says less than what the command was waiting for.
			if (!this.#hasPage || leftMs >= ANSWER_MS_MIN) this.#reason = reason;
			await this.#rest();
		}
	}

	/** Adds a node as a learner. @throws CommandFailure with a named reason */
	async add(place: Newcomer): Promise<Membership> {
		const first = await this.page();
		const there = first.find(place);
		if (there !== undefined)
			throw refused(
				`ALREADY_A_MEMBER: ${incarnationName(place)} is a ${memberRoleName(there.role)} already; to add another node, give it an id that \`balsa member list\` does not show`,
			);
		checkIncarnation(first, place);
		return this.#join(place);
	}

	/** Makes a learner a voter once it has caught up. @throws CommandFailure with a named reason */
	async promote(member: Incarnation): Promise<Membership> {
		const first = await this.page();
		const there = first.find(member);
		if (there === undefined) throw notThere(member);
		if (isVoting(there.role))
			throw refused(`ALREADY_A_VOTER: ${incarnationName(member)} votes already, so there is nothing to do`);
		const other = first.incarnationsOf(member.id).find((row) => isVoting(row.role));
		if (other !== undefined)
			throw refused(
				`OTHER_INCARNATION: ${incarnationName(other)} votes, and two incarnations of one node must not vote together: \`balsa member replace ${incarnationName(other)} ${member.id}\``,
			);
		return this.#reach(this.#vote(member, undefined));
	}

	/**
	 * Removes a member. A leader commits the change and then hands over by itself. @throws CommandFailure with a named
	 * reason
	 */
	async remove(member: Incarnation): Promise<Membership> {
		const first = await this.page();
		if (first.find(member) === undefined) throw notThere(member);
		return this.#reach((page) => {
			if (page.find(member) === undefined) return "there";
			const next = page.wish((rows) => rows.delete(incarnationName(member)));
			if (!next.isSound())
				throw refused(
					`LAST_VOTER: without ${incarnationName(member)} too few voters would keep the state; add another member first`,
				);
			return next;
		});
	}

	/**
	 * Replaces a member, dead or alive, by another node: first adds it as a learner, then makes both changes at once.
	 * @throws CommandFailure with a named reason
	 */
	async replace(old: Incarnation, place: Newcomer): Promise<Membership> {
		const first = await this.page();
		const left = first.find(old);
		if (left === undefined) throw notThere(old);
		checkIncarnation(first, place);
		if (isVoting(left.role)) {
			await this.#join(place);
			return this.#reach(this.#vote(place, old));
		}
		const row = { ...left, ...place, role: learnerRole(place), match: 0 };
		return this.#reach((page) => {
			if (page.find(old) === undefined && page.find(place) !== undefined) return "there";
			return page.wish((rows) => {
				rows.delete(incarnationName(old));
				if (page.find(place) === undefined) rows.set(incarnationName(place), row);
			});
		});
	}

	/**
	 * Changes the values that all members share, and the members' priorities. @throws CommandFailure with a named
	 * reason
	 */
	async set(numbers: Partial<Configuration>, priorities: readonly Priority[] = []): Promise<Membership> {
		const names = Object.keys(numbers) as (keyof Configuration)[];
		return this.#reach((page) => {
			const wished = priorities.map(({ id, priority }) => {
				const row = page.incarnationsOf(id).at(-1);
				if (row === undefined)
					throw refused(`NO_SUCH_MEMBER: ${id} is not a member; \`balsa member list\` shows the members`);
				return { ...row, isThere: row.priority === priority, priority };
			});
			const areNumbers = names.every((name) => page.configuration[name] === numbers[name]);
			if (areNumbers && wished.every((row) => row.isThere)) return "there";
			return page.wish((rows, next) => {
				setNumbers(page.configuration, next, numbers);
				for (const row of wished) rows.set(incarnationName(row), row);
			});
		});
	}

	/** Adds a node as a learner, unless it is already a member. */
	async #join(place: Newcomer): Promise<Membership> {
		const { address, id, incarnation, port } = place;
		const role = learnerRole(place);
		const row = { id, incarnation, address, port, role, outgoingRole: ROLE_NONE, match: 0 };
		const membership = await this.#reach((page) => {
			if (page.find(place) !== undefined) return "there";
			return page.wish((rows) => rows.set(incarnationName(place), row));
		});
		this.#say(`${incarnationName(place)}: ${memberRoleName(membership.find(place)?.role ?? role)}`);
		return membership;
	}

	/** Makes a learner a voter once it has caught up. The same change can remove another member. */
	#vote(member: Incarnation, old: Incarnation | undefined): (page: Membership) => Promise<Step> {
		/** The log's last index at the last read: a round of copying ends when the learner has that entry. */
		let lastIndex = Number.POSITIVE_INFINITY;
		return async (page) => {
			const learner = page.find(member);
			const left = old === undefined ? undefined : page.find(old);
			if (learner === undefined)
				throw refused(
					`NO_SUCH_MEMBER: ${incarnationName(member)} was removed meanwhile; \`balsa member list\` shows the members`,
				);
			if (isVoting(learner.role) && left === undefined) return "there";
			if (!isVoting(learner.role)) {
				this.#say(`${incarnationName(member)}: catching up ${learner.match}/${page.lastIndex}`);
				const hasRound = learner.match >= lastIndex;
				lastIndex = page.lastIndex;
				this.#reason = NOT_CAUGHT_UP;
				if (!hasRound) return this.#waitFor(member, page);
			}
			this.#obstacle = undefined;
			return page.wish((rows) => {
				if (old !== undefined) rows.delete(incarnationName(old));
				const priority = left?.priority ?? learner.priority ?? 0;
				rows.set(incarnationName(member), { ...learner, priority, role: votingRole(learner.role) });
			});
		};
	}

	/** @throws CommandFailure if waiting for this learner is in vain */
	async #waitFor(learner: Incarnation, page: Membership): Promise<Step> {
		const failure = await obstacleOf(this.#client, page, learner, ANSWER_MS_MIN);
		const sinceMs = this.#obstacle?.sinceMs ?? performance.now();
		this.#obstacle = failure && { failure, sinceMs };
		if (failure && performance.now() - sinceMs >= OBSTACLE_MS) throw failure;
		return "wait";
	}

	/** Reads the page and takes the next step, until there is none left. */
	async #reach(step: (page: Membership) => Step | Promise<Step>): Promise<Membership> {
		for (;;) {
			const page = await this.page();
			if (page.isSettled()) {
				const next = await step(page);
				if (next === "there") return page;
				if (next !== "wait") {
					const done = await this.#change(page, next);
					if (done !== undefined) return done;
				}
			} else {
				if (page.configuration.isJoint()) this.#say("joint");
				this.#reason = CHANGE_UNDER_WAY;
			}
			await this.#rest();
		}
	}

	/** @returns the page after the change, or undefined if only the next page can tell */
	async #change(page: Membership, next: Configuration): Promise<Membership | undefined> {
		if (!next.isSound()) throw failureOf(BAD_CONFIGURATION);
		if (differences(page.configuration, next) > 1) this.#say("joint");
		// A repetition in the last moment still waits for its answer, or a plain refusal would end as an unknown outcome.
		const answer = await this.#client.change(next, Math.max(this.#leftMs(), this.#wasRefused ? ANSWER_MS_MIN : 0));
		this.#wasRefused = answer.membership === undefined && answer.reason !== OUTCOME_UNKNOWN;
		if (answer.membership !== undefined) return answer.membership;
		// The conflict may come from an earlier copy of this very change.
		if (answer.reason === OUTCOME_UNKNOWN) this.#unknownIndex = page.configuration.index;
		else if (answer.reason === FORBIDDEN && this.#unknownIndex >= 0)
			throw failureOf(
				OUTCOME_UNKNOWN,
				"an answer was lost, and this key may not repeat the change; check with `balsa member list`",
			);
		else if (isForGood(answer.reason)) throw failureOf(answer.reason);
		this.#reason = answer.reason === CONFLICT ? CHANGE_UNDER_WAY : answer.reason;
		return undefined;
	}

	#say(text: string): void {
		if (text === this.#stage) return;
		this.#stage = text;
		this.#options.stage(text);
	}

	#leftMs(): number {
		return Math.max(1, Math.min(ASK_MS, Math.ceil(this.#endMs - performance.now())));
	}

	/** @throws CommandFailure when the time is over */
	async #rest(): Promise<void> {
		if (performance.now() < this.#endMs) {
			await sleep(LOOK_MS);
			return;
		}
		const stage = this.#stage === "" ? "" : ` (it came as far as "${this.#stage}")`;
		if (this.#unknownIndex >= 0)
			throw new CommandFailure(
				EXIT_UNKNOWN,
				`OUTCOME_UNKNOWN: no answer in time: the change may have happened, or may yet. Check with \`balsa member list\` once there is a leader; until then, \`balsa status\` shows which members answer${stage}`,
			);
		if (this.#obstacle !== undefined) throw this.#obstacle.failure;
		throw failureOf(this.#reason, `${explanationOf(this.#reason) ?? "the time is over"}${stage}`);
	}
}

/** True if trying again cannot help unless someone changes something. */
function isForGood(reason: number): boolean {
	if (reason === LEVEL_NOT_SPOKEN || reason === QUORUM_AT_RISK) return true;
	return reason < NOW_MIN && reason !== CONFLICT;
}

/** A replaced incarnation never comes back. */
function checkIncarnation(page: Membership, place: Place): void {
	const later = page.incarnationsOf(place.id).find((row) => row.incarnation > place.incarnation);
	if (later !== undefined)
		throw refused(
			`INCARNATION_OVER: ${incarnationName(later)} is a member, so the earlier incarnation ${incarnationName(place)} can never rejoin; check the incarnation with \`balsa member list\`, and see docs/operate.md to replace a member`,
		);
}

function notThere(member: Incarnation): CommandFailure {
	return refused(`NO_SUCH_MEMBER: ${incarnationName(member)} is not a member; \`balsa member list\` shows the members`);
}
