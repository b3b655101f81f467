/** The server that takes the boards' posts, and what the owner has read of them. */
import { NO_STATUS, type Post } from "../../application/alerts/post.ts";
import type { Dice } from "./dice.ts";
import type { Plan } from "./plan.ts";
import type { ServerFault } from "./spells.ts";

/** As at ntfy.sh. No run lasts longer than a day. */
export const POSTS_A_DAY = 250;

/** @returns what a problem is about: "room3", "NO_ANSWER 2" or "JOB_FAILS 1 pump". A long name may be shortened */
export function subjectOf({ board, code, name = "" }: Pick<Post, "board" | "code" | "name">): string {
	if (code === "ALARM") return name.split(" ")[0];
	return code?.startsWith("JOB_") ? `${code} ${board} ${name}` : `${code} ${board}`;
}

/** @returns the subjects that tell of this one. A job that no board can run stands for the faults of its boards */
export function wordsFor(subject: string): string[] {
	return [subject, subject.replace(/^JOB_FAULT \d+/, "JOB_FAULT 0")];
}

export interface Message extends Post {
	readonly subject: string;
	readonly atMs: number;
	readonly sender: number;
}

export class Phone {
	/** The posts about problems that the server has taken. */
	readonly messages: Message[] = [];
	/** How many of them it has answered while the site had a majority. */
	counted = 0;
	/** The last sign of life. */
	alive = { atMs: 0, sender: 0 };
	/** While true, the server does what the plan says with half of the posts. */
	misbehaves = false;
	/** What it does with all posts at present. The oldest fault counts. */
	readonly faults = new Set<ServerFault>();
	/** By subject: whether the last message says that it stands. */
	readonly words = new Map<string, boolean>();
	/** The subjects whose begin no member may know of, so that none posts an end. */
	readonly forgotten = new Set<string>();
	/** Once it is set, no other URL leads here. */
	url: string | undefined;
	onMessage: (message: Message, isAnswered: boolean) => void = () => {};
	readonly #plan: Plan;
	readonly #dice: Dice;

	constructor(plan: Plan, dice: Dice) {
		this.#plan = plan;
		this.#dice = dice;
	}

	get answers(): boolean {
		return !this.misbehaves && this.faults.size === 0;
	}

	get delivers(): boolean {
		return this.answers || [...this.faults][0] === "delivers without answering";
	}

	says(subject: string): boolean {
		return this.words.get(subject) ?? false;
	}

	tellsOf(subject: string): boolean {
		return wordsFor(subject).some((one) => this.says(one));
	}

	/** A new cluster knows only of the posts before that time. */
	loseLedger(keptMs: number): void {
		for (const { atMs, subject } of this.messages) if (atMs >= keptMs) this.forgotten.add(subject);
	}

	/** A board that leaves takes with it the posts that the store lacks: those from that time on, or all if it is full. */
	loseSender(id: number, keptMs: number): void {
		const lastPosts = new Map(this.messages.map((post) => [`${post.board} ${post.subject}`, post]));
		for (const { atMs, sender, state, subject } of lastPosts.values())
			if (sender === id && state === "begun" && (atMs >= keptMs || this.#plan.freeKeys !== undefined))
				this.forgotten.add(subject);
	}

	/** @returns the outcome for the board */
	take(message: Message): number {
		const [habit = this.misbehaves && this.#dice.chance(500) ? this.#plan.server : "works"] = this.faults;
		const isAlive = message.state === "alive";
		const isAnswered = habit !== "times out" && habit !== "delivers without answering";
		if (habit === "refuses") return 503;
		if (habit === "times out") return 504;
		if (isAlive) this.alive = message;
		else this.#read(message);
		this.onMessage(message, isAnswered);
		return isAnswered ? 200 : NO_STATUS;
	}

	#read(post: Message): void {
		const hasBegun = post.state === "begun";
		this.messages.push(post);
		this.words.set(post.subject, hasBegun || post.message.includes("still stands"));
		if (hasBegun) this.forgotten.delete(post.subject);
	}
}
