/**
 * A client that writes its own keys and remembers the answers. Afterwards it checks that no acknowledged write is lost
 * and that no write was applied twice.
 */
import { DONE, KEY_NOT_FOUND, OUTCOME_UNKNOWN, reasonName } from "../../../core/reasons.ts";
import { expect, pause } from "../../../host/emulator/expect.ts";
import type { Answer, BalsaClient } from "../../../platform/node/client/client.ts";

/** What a key must hold: its version counts the writes that were applied to it. */
export interface KeyRecord {
	acknowledged: number;
	/** The last acknowledged value. */
	last: string;
	/** Values whose writes may or may not have happened. */
	readonly unknown: string[];
}

const WRITES_PER_READ = 4;
/** Counts of one writer. */
const KEYS = 12;

export class Writer {
	acknowledged = 0;
	unknown = 0;
	refused = 0;
	/** Reads without a result. */
	unread = 0;
	/** Called for each acknowledged write. */
	onAcknowledged: () => void = () => {};
	/** Answered linearizable reads, each of which was checked. */
	reads = 0;
	/** The longest time from a write to its answer. */
	slowestMs = 0;
	readonly #client: BalsaClient;
	readonly #records = new Map<string, KeyRecord>();
	readonly #keys: readonly string[];
	#writes = 0;
	#isStopped = false;

	/** @param name a name that no other writer has; the writer's keys begin with it */
	constructor(client: BalsaClient, name: string) {
		this.#client = client;
		this.#keys = Array.from({ length: KEYS }, (_, at) => `${name}/${at}`);
	}

	/** Makes this many writes, one after the other; each waits for the answer to the one before. */
	async write(count: number): Promise<void> {
		for (let done = 0; done < count; done++) await this.#put();
	}

	/** Does the same, with a checked read of one of its keys between the writes. @throws Unmet */
	async work(count: number): Promise<void> {
		for (let done = 0; done < count; done++) await this.#putAndRead();
	}

	/** Writes and reads in this way until `stop`. @param pauseMs after each write @throws Unmet */
	async run(pauseMs: number): Promise<void> {
		this.#isStopped = false;
		while (!this.#isStopped) {
			await this.#putAndRead();
			if (pauseMs > 0) await pause(pauseMs);
		}
	}

	stop(): void {
		this.#isStopped = true;
	}

	/** Reads the key with the oldest write, linearizably. @throws Unmet */
	async read(): Promise<void> {
		const [key, record] = this.#next();
		const answer = await this.#client.get(key);
		if (answer.reason !== DONE && answer.reason !== KEY_NOT_FOUND) {
			this.unread += 1;
			return;
		}
		this.reads += 1;
		compare(key, record, answer);
	}

	/** Reads every key. @throws Unmet if a key does not hold what was acknowledged */
	async check(client: BalsaClient): Promise<void> {
		for (const [key, record] of this.#records) {
			const answer = await client.get(key);
			const isAnswered = answer.reason === DONE || answer.reason === KEY_NOT_FOUND;
			expect(isAnswered, `an answer to a read of ${key}`, reasonName(answer.reason));
			compare(key, record, answer);
		}
	}

	/** Closes the session; the writer then writes nothing more. */
	async close(): Promise<void> {
		this.stop();
		await this.#client.closeSession();
	}

	/** Deletes the writer's keys and closes its session. */
	async remove(): Promise<void> {
		for (const key of this.#keys) await this.#client.delete(key);
		await this.close();
	}

	async #putAndRead(): Promise<void> {
		await this.#put();
		if (this.#writes % WRITES_PER_READ === 0) await this.read();
	}

	async #put(): Promise<void> {
		const [key, record] = this.#next();
		const value = String(++this.#writes);
		const startMs = performance.now();
		const { reason } = await this.#client.put(key, value);
		this.slowestMs = Math.max(this.slowestMs, performance.now() - startMs);
		if (reason === DONE) {
			this.acknowledged += 1;
			record.acknowledged += 1;
			record.last = value;
			this.onAcknowledged();
		} else if (reason === OUTCOME_UNKNOWN) {
			this.unknown += 1;
			record.unknown.push(value);
		} else this.refused += 1;
	}

	#next(): [string, KeyRecord] {
		const key = this.#keys[this.#writes % this.#keys.length];
		const record = this.#records.get(key) ?? { acknowledged: 0, last: "", unknown: [] };
		this.#records.set(key, record);
		return [key, record];
	}
}

/**
 * @param answer answer to a linearizable read of the key while no write to it was in flight
 * @throws Unmet if an acknowledged write is lost, or a write was applied twice
 */
export function compare(key: string, record: KeyRecord, answer: Pick<Answer, "reason" | "value" | "version">): void {
	const { acknowledged, last, unknown } = record;
	const version = answer.reason === DONE ? answer.version : 0;
	const value = Buffer.from(answer.value).toString();
	const most = acknowledged + unknown.length;
	expect(version >= acknowledged, `${acknowledged} acknowledged writes of ${key}`, `${version}: a write is lost`);
	expect(version <= most, `at most ${most} writes of ${key}`, `${version}: a write was applied twice`);
	expect(version === 0 || value === last || unknown.includes(value), `${key} = ${last}, acknowledged last`, value);
}
