/** The server that takes the boards' posts, and what the owner has read of them. */
import { NO_STATUS, type Post } from "../../core/application/alerts/post";
import type { Dice, Plan } from "./plan";

/** The longest pause between two tries of a post. */
const BACKOFF_MS_MAX = 300_000;

/** @returns what a problem is about: "room03", "NO_ANSWER 2" or "JOB_FAILS 1". A long name may be shortened */
export function subjectOf({ board, code, name = "" }: Pick<Post, "board" | "code" | "name">): string {
	return code === "ALARM" ? name.split(" ")[0] : `${code} ${board}`;
}

export class Phone {
	/** How many messages about problems the server has taken, and when it took the last one. */
	messages = 0;
	messageMs = 0;
	/** What they may have cost of the site's rate. A post that the other boards do not learn of counts for each board. */
	spent = 0;
	/** The part of that for the first word about each problem, which the reserve may have paid. */
	spentOnNews = 0;
	isRecorded = true;
	/** The boards that have said "All is well" in this step. */
	readonly content = new Set<number>();
	/** While true, the server does what the plan says with half of the posts. */
	misbehaves = false;
	hasDropped = false;
	/** For how long posts could fail so far. */
	troubleMs = 0;
	/** By subject: the boards on which the owner believes it to stand. */
	readonly words = new Map<string, Set<number>>();
	/** The subjects whose begin a new cluster may not know of, so that it posts no end. */
	readonly forgotten = new Set<string>();
	/** Once it is set, no other URL leads here. */
	url: string | undefined;
	readonly #plan: Plan;
	readonly #dice: Dice;

	constructor(plan: Plan, dice: Dice) {
		this.#plan = plan;
		this.#dice = dice;
	}

	/** A pause that doubles is never much longer than the failures have lasted. */
	get backoffMs(): number {
		return Math.min(this.troubleMs, BACKOFF_MS_MAX);
	}

	/** True if the owner has heard of this problem on any board. Copies have no claim to the reserve of posts. */
	knows(subject: string): boolean {
		return [...this.words.keys()].some((known) => known.split(" ")[0] === subject.split(" ")[0]);
	}

	says(subject: string): boolean {
		return Boolean(this.words.get(subject)?.size);
	}

	loseLedger(): void {
		for (const subject of this.words.keys()) this.forgotten.add(subject);
	}

	/** @returns the outcome for the board */
	take(post: Post): number {
		const habit = this.misbehaves && this.#dice.chance(500) ? this.#plan.server : "works";
		if (habit === "refuses") return 503;
		if (post.state === "alive") this.content.add(post.board);
		else {
			this.messages++;
			const cost = this.isRecorded && habit !== "delays" ? 1 : this.#plan.boards;
			this.spent += cost;
			if (!this.knows(subjectOf(post))) this.spentOnNews += cost;
			if (habit === "drops" && post.state === "begun" && !post.reminder) this.hasDropped = true;
			else this.#read(post);
		}
		return habit === "delays" ? NO_STATUS : 200;
	}

	#read(post: Post): void {
		const boards = this.words.get(subjectOf(post)) ?? new Set();
		this.words.set(subjectOf(post), boards);
		// Below level 6, the owner must keep an account for each board.
		if (this.#plan.causes.includes("alarm that moves")) boards.clear();
		boards.delete(post.board);
		if (post.state === "begun") boards.add(post.board);
		else if (post.message.includes("still stands") && this.#plan.causes.includes("alarm that moves")) boards.add(0);
	}
}
