/** Tasks that read and then write, as one transaction without a lock (core/client/optimistic.ts). */
import { Optimistic, SERIALIZABLE, SNAPSHOT_ISOLATION } from "../../../../core/client/optimistic.ts";
import { TransactionBuilder } from "../../../../core/client/transaction-builder.ts";
import { COMPACTED, CONFLICT, DONE, KEY_NOT_FOUND } from "../../../../core/reasons.ts";
import { checkType, wholeOf } from "../../arguments.ts";
import { type Answer, type Pair, refusal } from "../answers.ts";
import { type Connection, LIMITS } from "../connection.ts";
import { bytesOf, type Data, nextKey } from "../data.ts";
import { readRange } from "../range.ts";
import { commit } from "./command.ts";

const ATTEMPTS_MAX = 10;

export type Task<Result> = (view: View) => Promise<Result>;

/** `result` is what the task returned when its writes were applied. */
export type TaskAnswer<Result> = Answer & { readonly result?: Result };

/** Ends an attempt whose reads or writes are refused. */
class Ended extends Error {
	readonly answer: Answer;

	constructor(answer: Answer) {
		super("the attempt has ended");
		this.answer = answer;
	}
}

/** The state at one revision, for the reads of a task. Its writes are collected, and its reads do not see them. */
class View {
	readonly #connection: Connection;
	readonly #timeoutMs: number | undefined;
	readonly #builder = new TransactionBuilder(LIMITS.requestBytes);
	readonly #optimistic = new Optimistic(this.#builder);
	readonly #revision: number;
	readonly #writes = new Map<string, { readonly key: Uint8Array; readonly value: Uint8Array | undefined }>();

	constructor(connection: Connection, isolation: number, revision: number, timeoutMs: number | undefined) {
		this.#connection = connection;
		this.#timeoutMs = timeoutMs;
		this.#revision = revision;
		this.#optimistic.begin(isolation, revision);
	}

	/** @returns the key's value, or undefined if there is no such key */
	async get(key: Data): Promise<Uint8Array | undefined> {
		const name = bytesOf(key);
		const { modRevision, value } = await this.#read(name);
		must(this.#optimistic.read(modRevision, name, 0, name.length));
		return modRevision === 0 ? undefined : value;
	}

	/** @returns the keys from `from` to `to` exclusive (empty: no end) */
	async range(from: Data, to: Data): Promise<readonly Pair[]> {
		const [first, end] = [bytesOf(from, "from"), bytesOf(to, "to")];
		const pairs = await this.#pairs(first, end);
		must(this.#optimistic.readRange(pairs.length, first, 0, first.length, end, 0, end.length));
		return pairs;
	}

	/** Sets a key when the task is done. */
	put(key: Data, value: Data): void {
		this.#write(key, new Uint8Array(bytesOf(value, "value")));
	}

	/** Deletes a key when the task is done. */
	delete(key: Data): void {
		this.#write(key, undefined);
	}

	#write(key: Data, value: Uint8Array | undefined): void {
		const name = new Uint8Array(bytesOf(key));
		this.#writes.set(Buffer.from(name).toString("hex"), { key: name, value });
	}

	async #pairs(from: Uint8Array, to: Uint8Array): Promise<readonly Pair[]> {
		// At revision 0 the store is empty. A request cannot ask for it, because there 0 means the latest revision.
		if (this.#revision === 0) return [];
		const answer = await readRange(this.#connection, from, to, { revision: this.#revision }, this.#timeoutMs);
		if (answer.reason !== DONE) throw new Ended(answer);
		return answer.pairs;
	}

	async #read(key: Uint8Array): Promise<{ readonly modRevision: number; readonly value?: Uint8Array }> {
		const [pair] = await this.#pairs(key, nextKey(key));
		return pair ?? { modRevision: 0 };
	}

	/** Applies the writes if no other client has changed what the task relies on. */
	async commit(): Promise<Answer & { holds: boolean }> {
		for (const { key, value } of this.#writes.values()) {
			must(this.#optimistic.write((await this.#read(key)).modRevision, key, 0, key.length));
			must(
				value === undefined
					? this.#builder.delete(key, 0, key.length)
					: this.#builder.put(0, key, 0, key.length, value, 0, value.length),
			);
		}
		return commit(this.#connection, this.#builder, this.#timeoutMs);
	}
}

function must(reason: number): void {
	if (reason !== DONE) throw new Ended(refusal(reason));
}

/** Runs a task until its writes are applied. It begins again after a conflict, or if its revision was compacted. */
export async function attempt<Result>(
	connection: Connection,
	isolation: number,
	task: Task<Result>,
	timeoutMs?: number,
): Promise<TaskAnswer<Result>> {
	checkType(task, "task", "function");
	for (let attempts = 0; attempts < ATTEMPTS_MAX; attempts++) {
		const lowest = Uint8Array.of(0);
		const now = await connection.call(timeoutMs, (client, call) => {
			wholeOf(isolation, "isolation", SNAPSHOT_ISOLATION, SERIALIZABLE);
			return client.get(call, lowest, 0, 1);
		});
		if (now.reason !== DONE && now.reason !== KEY_NOT_FOUND) return now;
		const view = new View(connection, Number(isolation), now.revision, timeoutMs);
		try {
			const result = await task(view);
			const { holds, ...answer } = await view.commit();
			if (answer.reason !== DONE) return answer;
			if (holds) return { ...answer, result };
		} catch (error) {
			if (!(error instanceof Ended)) throw error;
			if (error.answer.reason !== COMPACTED) return error.answer;
		}
	}
	return refusal(CONFLICT);
}
