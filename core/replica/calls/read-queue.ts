/**
 * A queue of the reads whose state is new enough. A read waits here while the node is busy, and while a revision is
 * half applied. The first read may take several turns. No entry is applied meanwhile, so that read sees a single
 * revision.
 */
import { BUSY } from "../../reasons.ts";
import { READING, type Work } from "../../work.ts";

interface Reader {
	/**
	 * Serves a read, or goes on with it.
	 * @returns false if it must be called again; then the turn's work is spent
	 */
	read(call: number): boolean;
	/** Forgets the read that has begun. */
	abandon?(): void;
	/** Ends a read with a reason. */
	answer(call: number, reason: number): void;
}

export class ReadQueue {
	count = 0;
	private readonly calls: Uint16Array;
	private readonly reader: Reader;
	private readonly work: Work;

	constructor(reader: Reader, work: Work, capacity: number) {
		this.calls = new Uint16Array(capacity);
		this.reader = reader;
		this.work = work;
	}

	/** Serves a read now if possible, and otherwise in a later turn. */
	add(call: number): void {
		if (this.count === 0 && this.work.isFree && this.read(call)) return;
		// Mark: a read waits for a later turn
		this.calls[this.count++] = call;
	}

	/** Serves the reads that wait, as many as the turn allows. */
	check(): void {
		const { calls, work } = this;
		if (work.isMidway || !work.allows(READING)) return;
		// After a read that took several turns, let entries be applied. Otherwise a series of long reads would starve them.
		const isLast = work.isReading;
		while (this.read(calls[0])) {
			calls.copyWithin(0, 1, this.count--);
			if (isLast || this.count === 0 || work.left <= 0) return;
		}
	}

	private read(call: number): boolean {
		const { work } = this;
		work.isReading = !this.reader.read(call);
		if (work.isReading) work.insist(READING);
		return !work.isReading;
	}

	/** Refuses all queued reads, because the state is being replaced and may then be too old for them. */
	clear(): void {
		this.work.isReading = false;
		this.reader.abandon?.();
		while (this.count > 0) this.reader.answer(this.calls[--this.count], BUSY);
	}
}
