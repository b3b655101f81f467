/** Turns the keys, the jobs and the health of the boards into retained messages. */

import { outputReading } from "../../application/record/value.ts";
import { isHidden, possibleLease } from "../../core/client/keys.ts";
import { etcdNameOf } from "../../core/client/recipes/line.ts";
import type { Pair, WatchEvent } from "../../platform/node/client/client.ts";
import type { Checkup } from "../entities/health.ts";
import { frontOf, type Job, jobsOf, type Leases } from "../entities/jobs.ts";
import { type Entity, isProgramFailure } from "../entities/model.ts";
import type { Discovery, Message } from "./discovery.ts";
import type { Retained } from "./retained.ts";
import type { Topics } from "./topics.ts";

/**
 * A job without a holder keeps its topic, so that Home Assistant can raise an alarm. The number of such topics is limited,
 * because a program may give each of its locks a new name.
 */
const VACANT_JOBS_MAX = 64;
/** Home Assistant refuses a longer state. */
const STATE_CHARACTERS_MAX = 255;

/** `name` and `text` mean what they mean in a program's own list of problems. */
function listOf(diagnoses: Checkup["diagnoses"]): object {
	const problems = [...diagnoses]
		.sort((a, b) => Number(b.code === "ALARM") - Number(a.code === "ALARM"))
		.map(({ code, members, message, name, text }) => ({
			code,
			boards: [...members].sort((a, b) => a - b),
			name,
			text,
			message,
		}));
	const first = problems.length === 0 ? "No problem" : `${problems[0].code}: ${problems[0].message}`;
	return { first: [...first].slice(0, STATE_CHARACTERS_MAX).join(""), problems };
}

export class Publisher {
	readonly #retained: Retained;
	readonly #leases: Leases;
	readonly #topics: Topics;
	readonly #discovery: Discovery | undefined;
	/** Whether the key with this topic may be published. */
	readonly #isOffered: (topic: string) => boolean;
	/** The topics of the keys that are published. */
	readonly #states = new Set<string>();
	/** By topic: the keys that are spelled like the waiters of jobs. */
	readonly #waiters = new Map<string, Pair>();
	/** By topic: the names of the jobs that were seen. */
	readonly #jobs = new Map<string, Uint8Array>();
	/** The jobs that entities name. They are never forgotten. */
	readonly #declared: readonly Uint8Array[];
	/** By the topic of its key: each entity of an output, with its record. */
	readonly #outputs = new Map<string, { readonly entity: Entity; text?: string }>();
	#hasKeys = false;

	/** @param prefix of the keys that the bridge follows. Without a prefix, only the keys of the entities are published */
	constructor(
		retained: Retained,
		topics: Topics,
		discovery: Discovery | undefined,
		entities: readonly Entity[],
		leases: Leases,
		prefix?: string,
	) {
		const declared = new Set(entities.map(({ key }) => topics.state(Buffer.from(key))));
		this.#isOffered = (topic) => prefix !== undefined || declared.has(topic);
		this.#leases = leases;
		this.#declared = entities.flatMap(({ job }) => (job === undefined ? [] : [Buffer.from(job)]));
		for (const entity of entities)
			if (entity.type === "output") this.#outputs.set(topics.state(Buffer.from(entity.key)), { entity });
		this.#retained = retained;
		this.#topics = topics;
		this.#discovery = discovery;
	}

	/** Shows a job even while nobody holds it, because a topic of an earlier run names it. */
	expectJob(name: Uint8Array): void {
		this.#jobs.set(this.#topics.lead(name), name);
		this.#showJobs();
	}

	/** Removes the topic of a job, unless somebody holds it. */
	forgetJob(name: Uint8Array): void {
		this.#jobs.delete(this.#topics.lead(name));
		this.#showJobs();
	}

	async setKeys(pairs: readonly Pair[]): Promise<void> {
		await this.#learn(pairs);
		this.#hasKeys = true;
		const gone = new Set(this.#states);
		this.#waiters.clear();
		for (const pair of pairs) gone.delete(this.#take(pair, false));
		for (const topic of gone) this.#setState(topic, undefined);
		this.#showJobs();
	}

	async changeKeys(events: readonly WatchEvent[]): Promise<void> {
		await this.#learn(events.filter(({ isDeletion }) => !isDeletion));
		const concernsJob = ({ key }: Pair) =>
			[this.#waiters, this.#outputs].some((pairs) => pairs.has(this.#topics.state(key)));
		const hasConcerned = events.some(concernsJob);
		for (const event of events) this.#take(event, event.isDeletion);
		if (hasConcerned || events.some(concernsJob)) this.#showJobs();
	}

	/**
	 * Checks again which keys are waiters. If somebody has overwritten a waiter's key, the key outlives its lease and becomes
	 * an ordinary key, and no watch event reports that. No event reports the end of the lease in an output's record either.
	 */
	async reviewWaiters(): Promise<void> {
		await this.#leases.learn([...this.#waiters.values()]);
		await this.#leases.learnRecords([...this.#outputs.values()].map(({ text }) => text));
		for (const pair of this.#waiters.values()) this.#take(pair, false);
		this.#showJobs();
	}

	setBoards({ boards, diagnoses }: Checkup): void {
		const messages = boards.flatMap(({ id, name, role }): Message[] => {
			const problems = diagnoses.filter(({ members }) => members.includes(id));
			const error = problems.find(isProgramFailure)?.text;
			const health = {
				isHealthy: problems.length === 0,
				role,
				problems: [...new Set(problems.map(({ code }) => code))],
				error,
				name,
			};
			return [
				[this.#topics.board(id), JSON.stringify(health)],
				...(this.#discovery ? [this.#discovery.board(id)] : []),
			];
		});
		this.#retained.replace("boards", [
			...messages,
			[this.#topics.problems, JSON.stringify(listOf(diagnoses))],
			...(this.#discovery?.problems() ?? []),
		]);
	}

	async #learn(pairs: readonly Pair[]): Promise<void> {
		await this.#leases.learn(pairs);
		const records = pairs.filter(({ key }) => this.#outputs.has(this.#topics.state(key)));
		await this.#leases.learnRecords(records.map(({ value }) => Buffer.from(value).toString()));
	}

	/** @returns the key's topic */
	#take(pair: Pair, isDeletion: boolean): string {
		const topic = this.#topics.state(pair.key);
		const isShown = !isDeletion && this.#isOffered(topic) && !isHidden(pair, this.#leases);
		this.#setState(topic, isShown ? pair.value : undefined);
		const mayWait = possibleLease(pair.key, pair) !== 0 || etcdNameOf(pair.key, pair.lease) !== undefined;
		if (mayWait && !isDeletion) this.#waiters.set(topic, pair);
		else this.#waiters.delete(topic);
		return topic;
	}

	#setState(topic: string, value: Uint8Array | undefined): void {
		if (value === undefined) this.#states.delete(topic);
		else this.#states.add(topic);
		this.#retained.set(topic, value ?? "");
		const output = this.#outputs.get(topic);
		if (output) output.text = Buffer.from(value ?? []).toString();
	}

	#showOutputs(jobs: readonly Job[]): void {
		const messages = [...this.#outputs.values()].flatMap(({ entity, text }): Message[] => [
			[
				this.#topics.output(Buffer.from(entity.key)),
				JSON.stringify(outputReading(text, frontOf(entity, text, jobs, this.#leases))),
			],
			...(this.#discovery?.totals(entity) ?? []),
		]);
		this.#retained.replace("outputs", messages);
	}

	#showJobs(): void {
		if (!this.#hasKeys) return;
		const holders = new Map<string, string | Uint8Array>();
		const jobs = jobsOf(this.#waiters.values(), this.#leases);
		this.#showOutputs(jobs);
		for (const { holder, name } of jobs) {
			const topic = this.#topics.lead(name);
			holders.set(topic, holder.length === 0 ? "unnamed" : holder);
			// The job that was held last is forgotten last.
			this.#jobs.delete(topic);
			this.#jobs.set(topic, name);
		}
		const vacant = [...this.#jobs.keys()].filter((topic) => !holders.has(topic));
		for (const topic of vacant.slice(0, -VACANT_JOBS_MAX)) this.#jobs.delete(topic);
		for (const name of this.#declared) this.#jobs.set(this.#topics.lead(name), name);
		const messages = [...this.#jobs].flatMap(([topic, name]): Message[] => [
			[topic, holders.get(topic) ?? "nobody"],
			...(this.#discovery ? [this.#discovery.lead(name)] : []),
		]);
		this.#retained.replace("jobs", messages);
	}
}
