/**
 * Finds out which subscribers a gap affects. A gap is a stretch of revisions that the members compacted before the feed
 * could read them. The feed has lost them for all its subscribers, although most subscribers watch other keys. A
 * "census", a list of the keys in the feed's range, shows what has changed:
 *
 *   a put        shows in the revision of its key after the gap
 *   a deletion   shows as a key that was in the list before the gap, and is missing after it
 *
 * A key that was created and deleted within the gap leaves no trace. That takes two revisions and a deletion. If it may
 * have happened, a subscriber goes on only if it watches a single key that still exists.
 */
import { DONE } from "../../../core/reasons.ts";
import {
	type BalsaClient,
	type RangeAnswer,
	type Revision,
	WatchFailure,
} from "../../../platform/node/client/client.ts";
import type { Entry } from "./history.ts";
import { boundsOf, bytesOf, hasAny, isOneKey, type Span, textOf } from "./span.ts";

/** The bytes of memory that are counted for a key's name, besides its characters. */
const NAME_BYTES = 32;

export class Census {
	/**
	 * Resolves when the keys were listed, or listing them has failed. Without the list, fewer subscribers survive a gap.
	 */
	readonly ready: Promise<void>;
	readonly #client: BalsaClient;
	readonly #span: Span;
	/**
	 * Every key that exists, from the revision `#since` on. A surplus name is safe: at worst it ends a watch needlessly.
	 */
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
	 * Lists the keys after a gap, and compares them with those before it.
	 * @param before the revision before the gap
	 * @param last the gap's last revision. If the members compact that state too before it is read, the gap grows
	 * @returns the history's entry for the gap; undefined if the cluster does not answer
	 */
	async gap(before: number, last: number): Promise<Entry | undefined> {
		await this.ready;
		let answer = await this.#list(last);
		if (answer.reason !== DONE) answer = await this.#list(0);
		if (answer.reason !== DONE) return undefined;
		// Pages of different revisions say nothing about the time between them.
		const end = answer.isOneState ? answer.revision : last;
		return this.#compare(before, end, answer, await this.#isWithoutDeletion(before, answer));
	}

	#compare(before: number, revision: number, answer: RangeAnswer, isWithoutDeletion: boolean): Entry {
		const after = new Map(answer.pairs.map(({ key, modRevision }) => [textOf(key), modRevision]));
		const present = [...after.keys()];
		const put = present.filter((name) => (after.get(name) as number) > before);
		const changed = [...put, ...[...this.#names].filter((name) => !after.has(name))].sort();
		const isKnown = isWithoutDeletion || (revision === before + 1 && this.#since <= before);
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
	 * Checks that no key was deleted after the revision `before`. It resumes a watch of an empty range there, which a
	 * member lets pass compacted revisions only if it has deleted no key since. It asks the member that listed the keys,
	 * because another member may be so far behind that it has compacted nothing yet.
	 */
	async #isWithoutDeletion(before: number, { member, revision }: RangeAnswer): Promise<boolean> {
		const from = `${this.#span.from}\0\0`;
		const options = { revision: before + 1, isResumed: true, member, withProgress: true };
		try {
			for await (const first of this.#client.watch(bytesOf(from), bytesOf(`${from}\0`), options))
				return first.revision >= revision;
		} catch (error) {
			if (!(error instanceof WatchFailure)) throw error;
		}
		return false;
	}
}
