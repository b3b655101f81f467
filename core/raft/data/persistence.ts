/**
 * What is written, what is being written, and which messages must wait for it. Hard state and log become
 * durable in one order. A send names the write that it waits for by its sequence.
 *
 *   durable      under way          not taken yet
 *   ──────────┼──────────────────┼──────────────── last index
 *         durableIndex      writtenIndex
 */
import { assert } from "../../assert.ts";
import { NOBODY } from "../../configuration.ts";
import type { Log } from "./log.ts";

/**
 * One write, in the order in which it goes to flash: hard state, then entries. The entries replace everything that the
 * journal holds from their first index on. Entries that were truncated and not replaced stay in the journal. This is
 * safe: they were never committed, and a node that finds them after a restart is where it was before the truncation.
 */
export class Write {
	/** Number of the write since this node started, ascending from 1. */
	sequence = 0;
	/** True if the hard state has changed: `term`, `adoptedTerm`, or `votedFor`, which is a peer slot or NOBODY. */
	hardState = false;
	term = 0;
	votedFor = NOBODY;
	/** The entries to append, which are in the RAM log; firstIndex > lastIndex means none. */
	firstIndex = 0;
	/** The last index of the log. */
	lastIndex = 0;
	/** The term of the entry at `lastIndex`. */
	lastTerm = 0;
	adoptedTerm = 0;
}

export class Persistence {
	/** True when the hard state has changed since the last write was taken. */
	isDirty = false;
	/** Entries up to this index were taken to be written. */
	writtenIndex = 0;
	/** Entries up to this index are durable. */
	durableIndex = 0;
	/** This write and all before it are durable. */
	durableSequence = 0;
	/** The write taken last. It is under way while its sequence is above `durableSequence`. */
	readonly write = new Write();
	/** Sequence of the write that carries the latest hard state. */
	private hardStateSequence = 0;

	/** @returns true if nothing waits to be written except the write under way */
	isWritten(log: Log): boolean {
		return !this.isDirty && this.writtenIndex === log.lastIndex;
	}

	/**
	 * Fills `write` with all changes since the last write.
	 * @returns false while a write is under way
	 */
	take(term: number, votedFor: number, log: Log): boolean {
		const write = this.write;
		if (write.sequence > this.durableSequence) return false;
		write.hardState = this.hardStateSequence > write.sequence;
		write.sequence++;
		write.term = term;
		write.votedFor = votedFor;
		if (write.hardState) write.adoptedTerm = log.adoptedTerm;
		write.firstIndex = this.writtenIndex + 1;
		write.lastIndex = log.lastIndex;
		write.lastTerm = log.lastTerm;
		this.isDirty = false;
		this.writtenIndex = log.lastIndex;
		return true;
	}

	/**
	 * Records that the write with this sequence is durable. Since it was taken, the log may have lost some of its entries
	 * and gained others at the same indices. Those others are not durable (pitfall 24):
	 *
	 *   written    5 6 7   of term 2
	 *   log        5 6'7'  of term 3 from 6 on: durable up to 5
	 */
	persisted(log: Log, sequence: number, term: number, lastIndex: number): void {
		const write = this.write;
		const isUnderWay = sequence === write.sequence && sequence > this.durableSequence;
		assert(
			isUnderWay && term === write.lastTerm && lastIndex === write.lastIndex,
			"a write was reported that is not under way",
		);
		this.durableSequence = sequence;
		let kept = lastIndex;
		if (kept > this.writtenIndex) kept = this.writtenIndex;
		assert(kept < log.lastIndex || term === log.lastTerm || kept < lastIndex, "the log changed under a write");
		if (kept > this.durableIndex) this.durableIndex = kept;
	}

	/** @returns the write after which the term and all entries up to `index` are durable; 0 if they already are */
	afterIndex(index: number): number {
		if (index <= this.durableIndex) return this.afterTerm();
		const next = this.write.sequence + 1;
		return index > this.writtenIndex || this.hardStateSequence === next ? next : next - 1;
	}

	/** @returns the write after which this node's term and vote are durable; 0 if they already are */
	afterTerm(): number {
		return this.hardStateSequence > this.durableSequence ? this.hardStateSequence : 0;
	}

	/** Recovery found entries up to `lastIndex`, and all of them are durable. */
	start(lastIndex: number): void {
		this.durableIndex = lastIndex;
		this.writtenIndex = lastIndex;
	}

	/** The term, the vote or the adopted term has changed. */
	hardStateChanged(): void {
		this.hardStateSequence = this.write.sequence + 1;
		this.isDirty = true;
	}

	/** The log lost its entries from `index` on. */
	truncated(index: number): void {
		if (index > this.writtenIndex) return;
		this.writtenIndex = index - 1;
		if (this.durableIndex >= index) this.durableIndex = index - 1;
	}

	/** A durable snapshot has replaced the log and the journal up to `index`. */
	replaced(index: number): void {
		assert(this.durableSequence === this.write.sequence, "a snapshot was installed during a write");
		this.durableIndex = index;
		this.writtenIndex = index;
		this.isDirty = this.hardStateSequence > this.write.sequence;
	}
}
