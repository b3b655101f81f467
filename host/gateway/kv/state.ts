/** The store at one revision, as far as a transaction reads it. It asks the cluster once for each query. */
import { status } from "@grpc/grpc-js";
import { COMPACTED, FUTURE_REVISION } from "../../../core/reasons.ts";
import type { Answer } from "../../../platform/node/client/client.ts";
import type { Backend } from "../backend.ts";
import { Failure, failureOf, isFailureOf } from "../failure.ts";
import { Gate } from "./gate.ts";
import { type Found, HistoryTooShort, type Query, readAt } from "./reads.ts";

const READS_AT_ONCE = 4;
/** Memory for all that one transaction reads. The largest store takes a quarter of it. */
const BYTES_MAX = 16 * 1024 * 1024;
/** About the memory of a pair without its key and value. */
const PAIR_BYTES = 256;

interface Asked {
	/** 0 for that of the state. */
	readonly revision: number;
	readonly found: Promise<Found>;
}

export class State {
	readonly #backend: Backend;
	readonly #leftMs: () => number;
	readonly #gate = new Gate(READS_AT_ONCE);
	readonly #asked = new Map<string, Asked>();
	#origin: Promise<Answer> | undefined;
	#bytes = 0;

	/**
	 * @param leftMs tells how long the caller still waits
	 * @param origin names the revision. Without it, the first read takes the latest one
	 */
	constructor(backend: Backend, leftMs: () => number, origin?: Answer) {
		this.#backend = backend;
		this.#leftMs = leftMs;
		this.#origin = origin && Promise.resolve(origin);
	}

	/** @returns the answer that names the revision of this state */
	origin(): Promise<Answer> {
		this.#origin ??= this.#backend.now(this.#leftMs());
		return this.#origin;
	}

	/**
	 * @param revision an earlier one, 0 for that of this state
	 * @throws HistoryTooShort if the cluster has forgotten this state; Failure
	 */
	async read(query: Query, revision = 0): Promise<Found> {
		const { from, isOne, to } = query.keys;
		const name = `${revision} ${from.join()} ${isOne ? "" : `${to.join()} ${query.parts} ${query.limit}`}`;
		const asked = this.#asked.get(name) ?? {
			revision,
			found: this.#gate.pass(() => this.#fetch(query, revision)),
		};
		this.#asked.set(name, asked);
		const found = await asked.found;
		// A query that is repeated takes its room in the response again.
		for (const { key, value } of found.pairs) this.#bytes += key.length + value.length + PAIR_BYTES;
		this.#requireRoom();
		return found;
	}

	/** @param isUnchanged true if all that was read is the same there @returns the state at a later revision */
	later(origin: Answer, isUnchanged: boolean): State {
		const state = new State(this.#backend, this.#leftMs, origin);
		for (const [name, asked] of this.#asked) if (isUnchanged || asked.revision > 0) state.#asked.set(name, asked);
		return state;
	}

	async #fetch(query: Query, revision: number): Promise<Found> {
		this.#requireRoom();
		const read = (at: number) => readAt(this.#backend.client, query, at, this.#leftMs());
		if (this.#origin === undefined && revision === 0) {
			const first = read(0);
			this.#origin = first.then(({ answer }) => answer);
			await this.#origin;
			return first;
		}
		const present = (await this.origin()).revision;
		if (revision > present) throw failureOf(FUTURE_REVISION);
		if (revision > 0) return read(revision);
		// To the cluster, revision 0 means the latest one.
		if (present === 0) return { pairs: [], count: 0 };
		return read(present).catch((error) => {
			throw isFailureOf(error, COMPACTED) ? new HistoryTooShort() : error;
		});
	}

	#requireRoom(): void {
		if (this.#bytes <= BYTES_MAX) return;
		const text = `RESPONSE_TOO_LARGE: the transaction reads more than ${BYTES_MAX >> 20} MiB; read less at once`;
		throw new Failure(status.RESOURCE_EXHAUSTED, text, "RESPONSE_TOO_LARGE");
	}
}
