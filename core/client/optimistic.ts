/**
 * Optimistic transactions, which need no lock. The client reads at one revision, and declares what it has read and what
 * it wants to write. The transaction is applied only if no other write interfered. If `holds` in the answer is false,
 * nothing was written: begin again at the current revision.
 *
 * The isolation level decides what counts as interference (Berenson et al. 1995):
 *
 *   SNAPSHOT_ISOLATION  A key that the transaction writes has changed since the read. Two transactions may still each
 *                       write what the other has read (write skew).
 *   SERIALIZABLE        As above, or a key or range that the transaction only read has changed. The result is as if
 *                       the transactions had run one after the other.
 */
import { EQUAL, LESS, TARGET_COUNT, TARGET_MOD_REVISION } from "../program.ts";
import { DONE } from "../reasons.ts";
import type { TransactionBuilder } from "./transaction-builder.ts";

export const SNAPSHOT_ISOLATION = 1;
export const SERIALIZABLE = 2;

export class Optimistic {
	private readonly builder: TransactionBuilder;
	private isolation = SERIALIZABLE;
	private revision = 0;
	/**
	 * A single zero byte. As a start it is the lowest key; as an end it means that the range has no end
	 * (core/program.ts).
	 */
	private readonly zero = new Uint8Array(1);

	/** @param builder receives the comparisons; the caller adds the transaction's operations to it */
	constructor(builder: TransactionBuilder) {
		this.builder = builder;
	}

	/**
	 * Begins a transaction.
	 * @param revision the revision in the answer to the first read; make all further reads at this revision
	 */
	begin(isolation: number, revision: number): void {
		this.isolation = isolation;
		this.revision = revision;
		this.builder.begin();
	}

	/**
	 * Declares that the transaction has read a key.
	 * @param modRevision the key's `modRevision` in the answer, 0 if there is no such key
	 * @returns DONE, or the reason why the program has no room, as for `TransactionBuilder.compare`
	 */
	read(modRevision: number, key: Uint8Array, keyOffset: number, keyLength: number): number {
		return this.isolation === SERIALIZABLE ? this.expect(modRevision, key, keyOffset, keyLength) : DONE;
	}

	/**
	 * Declares that the transaction has read all keys from `from` to `to` exclusive, with bounds as for `Client.range`.
	 * If a limit cut the range short, `to` is the last key followed by a zero byte.
	 * @param count how many keys there were
	 */
	readRange(
		count: number,
		from: Uint8Array,
		fromOffset: number,
		fromLength: number,
		to: Uint8Array,
		toOffset: number,
		toLength: number,
	): number {
		if (this.isolation !== SERIALIZABLE) return DONE;
		const first = fromLength > 0 ? from : this.zero;
		const firstOffset = fromLength > 0 ? fromOffset : 0;
		const firstLength = Math.max(fromLength, 1);
		const end = toLength > 0 ? to : this.zero;
		const endOffset = toLength > 0 ? toOffset : 0;
		const endLength = Math.max(toLength, 1);
		// A new or changed key has a later revision. If there is none, the keys are some of those that were read, and
		// their number shows whether one was deleted:
		//
		//   read at 7     a@3 b@5 c@7
		//   b was put     a@3 b@8 c@7    b is later than 7
		//   b is gone     a@3     c@7    2 keys, not 3
		//   b for bb      a@3 bb@8 c@7   3 keys, but bb is later than 7
		const { builder, revision } = this;
		const reason = builder.compare(
			TARGET_COUNT,
			EQUAL,
			count,
			first,
			firstOffset,
			firstLength,
			end,
			endOffset,
			endLength,
		);
		if (reason !== DONE || count === 0) return reason;
		return builder.compare(
			TARGET_MOD_REVISION,
			LESS,
			revision + 1,
			first,
			firstOffset,
			firstLength,
			end,
			endOffset,
			endLength,
		);
	}

	/**
	 * Declares that the transaction will write a key. Call the builder's `put` or `delete` next.
	 * @param modRevision the key's `modRevision` at the revision given to `begin`, 0 if there was no such key
	 * @returns as for `read`
	 */
	write(modRevision: number, key: Uint8Array, keyOffset: number, keyLength: number): number {
		return this.expect(modRevision, key, keyOffset, keyLength);
	}

	/** A key that was changed has another revision, and a deleted one has 0. */
	private expect(modRevision: number, key: Uint8Array, keyOffset: number, keyLength: number): number {
		return this.builder.compare(TARGET_MOD_REVISION, EQUAL, modRevision, key, keyOffset, keyLength);
	}
}
