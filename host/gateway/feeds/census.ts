/**
 * Finds out whom a gap concerns. A feed that has lost revisions has lost them for all its followers, although most of
 * them watch other keys. The keys after the gap tell more:
 *
 *   a put        shows in the revision of its key
 *   a deletion   shows only beside the names of the keys before the gap, which the census keeps
 *
 * A key that came and went within the gap leaves no trace. That takes two revisions and a deletion. After such a gap,
 * only a follower of one key that is still there goes on.
 */
import { DONE } from "../../../core/reasons";
import { type BalsaClient, type RangeAnswer, type Revision, WatchFailure } from "../../../platform/node/client/client";
import type { Entry } from "./history";
import { boundsOf, bytesOf, hasAny, isOneKey, type Span, textOf } from "./span";

/** What a name counts besides its characters. */
const NAME_BYTES = 32;

export class Census {
	/** Resolves when the names are read, or could not be. Without them, fewer followers get past the next gap. */
	readonly ready: Promise<void>;
	readonly #client: BalsaClient;
	readonly #span: Span;
	/** From the revision `#since` on, this has each key that exists. A name too many only ends a watch. */
	readonly #names = new Set<string>();
	#since = Number.POSITIVE_INFINITY;

	constructor(client: BalsaClient, span: Span) {
		this.#client = client;
		this.#span = span;
		this.ready = this.#list(0).then(
			(answer) => (answer.reason === DONE ? this.#learn(answer) : undefined),
			() => undefined,
		);
	}

	note({ events }: Revision): void {
		for (const { isDeletion, key } of events) this.#names[isDeletion ? "delete" : "add"](textOf(key));
	}

	/**
	 * @param told the revision before the gap
	 * @param last its last revision. If the members forget that state too before it is read, the gap grows
	 * @returns the gap; undefined if the cluster does not answer
	 */
	async gap(told: number, last: number): Promise<Entry | undefined> {
		await this.ready;
		let answer = await this.#list(last);
		if (answer.reason !== DONE) answer = await this.#list(0);
		if (answer.reason !== DONE) return undefined;
		// Pages of different revisions say nothing about the time between them.
		const end = answer.isOneState ? answer.revision : last;
		return this.#compare(told, end, answer, await this.#isWithoutDeletion(told, answer));
	}

	#compare(told: number, revision: number, answer: RangeAnswer, isWithoutDeletion: boolean): Entry {
		const after = new Map(answer.pairs.map(({ key, modRevision }) => [textOf(key), modRevision]));
		const present = [...after.keys()];
		const put = present.filter((name) => (after.get(name) as number) > told);
		const changed = [...put, ...[...this.#names].filter((name) => !after.has(name))].sort();
		const isKnown = isWithoutDeletion || (revision === told + 1 && this.#since <= told);
		const kept = isKnown ? [] : present;
		this.#names.clear();
		this.#learn(answer);
		return {
			revision,
			bytes: [...changed, ...kept].reduce((sum, name) => sum + NAME_BYTES + name.length, NAME_BYTES),
			touches: (span) => hasAny(span, changed) || !(isKnown || (isOneKey(span) && hasAny(span, kept))),
		};
	}

	#list(revision: number): Promise<RangeAnswer> {
		return this.#client.range(...boundsOf(this.#span), { keysOnly: true, revision });
	}

	#learn({ pairs, revision }: RangeAnswer): void {
		for (const { key } of pairs) this.#names.add(textOf(key));
		this.#since = revision;
	}

	/**
	 * A member lets the watch of an empty range pass forgotten revisions only if it has deleted no key since.
	 * @param leader an answer after the gap. Another member may be so far behind that it has forgotten nothing yet
	 */
	async #isWithoutDeletion(told: number, { member, revision }: RangeAnswer): Promise<boolean> {
		const from = `${this.#span.from}\0\0`;
		const options = { revision: told + 1, isResumed: true, member, withProgress: true };
		try {
			for await (const first of this.#client.watch(bytesOf(from), bytesOf(`${from}\0`), options))
				return first.revision >= revision;
		} catch (error) {
			if (!(error instanceof WatchFailure)) throw error;
		}
		return false;
	}
}
