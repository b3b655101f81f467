/** Turns the keys, the jobs and the health of the boards into retained messages. */
import type { Pair, WatchEvent } from "../../platform/node/client/client";
import { isOfJob, jobsOf } from "../overview/jobs";
import type { BoardHealth } from "../overview/model";
import type { Discovery, Message } from "./discovery";
import type { Retained } from "./retained";
import type { Topics } from "./topics";

/** A job without a holder keeps its topic, so that Home Assistant can raise an alarm. Locks may have ever new names. */
const VACANT_JOBS_MAX = 64;

export class Publisher {
	readonly #retained: Retained;
	readonly #topics: Topics;
	readonly #discovery: Discovery | undefined;
	/** The topics of the keys that are published. */
	readonly #states = new Set<string>();
	/** By a name that only this key has: the places in the lines of jobs. */
	readonly #places = new Map<string, Pair>();
	/** By topic: the names of the jobs that were seen. */
	readonly #jobs = new Map<string, Uint8Array>();

	constructor(retained: Retained, topics: Topics, discovery: Discovery | undefined) {
		this.#retained = retained;
		this.#topics = topics;
		this.#discovery = discovery;
	}

	setKeys(pairs: readonly Pair[]): void {
		const gone = new Set(this.#states);
		this.#places.clear();
		for (const pair of pairs) gone.delete(this.#take(pair, false));
		for (const topic of gone) this.#setState(topic, undefined);
		this.#showJobs();
	}

	changeKeys(events: readonly WatchEvent[]): void {
		for (const event of events) this.#take(event, event.isDeletion);
		if (events.some(({ key }) => isOfJob(key))) this.#showJobs();
	}

	setBoards(boards: readonly BoardHealth[]): void {
		const messages = boards.flatMap(({ id, problems, role }): Message[] => {
			const health = { isHealthy: problems.length === 0, role, problems: problems.map(({ name }) => name) };
			return [
				[this.#topics.board(id), JSON.stringify(health)],
				...(this.#discovery ? [this.#discovery.board(id)] : []),
			];
		});
		this.#retained.replace("boards", messages);
	}

	/** @returns the key's topic */
	#take(pair: Pair, isDeletion: boolean): string {
		const topic = this.#topics.state(pair.key);
		if (!isOfJob(pair.key)) this.#setState(topic, isDeletion ? undefined : pair.value);
		else if (isDeletion) this.#places.delete(topic);
		else this.#places.set(topic, pair);
		return topic;
	}

	#setState(topic: string, value: Uint8Array | undefined): void {
		if (value === undefined) this.#states.delete(topic);
		else this.#states.add(topic);
		this.#retained.set(topic, value ?? "");
	}

	#showJobs(): void {
		const holders = new Map<string, string | Uint8Array>();
		for (const { holder, name } of jobsOf(this.#places.values())) {
			const topic = this.#topics.lead(name);
			holders.set(topic, holder.length === 0 ? "unnamed" : holder);
			// The job that was held last is forgotten last.
			this.#jobs.delete(topic);
			this.#jobs.set(topic, name);
		}
		const vacant = [...this.#jobs.keys()].filter((topic) => !holders.has(topic));
		for (const topic of vacant.slice(0, -VACANT_JOBS_MAX)) this.#jobs.delete(topic);
		const messages = [...this.#jobs].flatMap(([topic, name]): Message[] => [
			[topic, holders.get(topic) ?? "nobody"],
			...(this.#discovery ? [this.#discovery.lead(name)] : []),
		]);
		this.#retained.replace("jobs", messages);
	}
}
