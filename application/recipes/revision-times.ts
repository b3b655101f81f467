/**
 * Estimates when a revision of the store was written, from a table of samples. Each is a revision and a time, and says
 * that the store had no higher revision at that time. Old samples are thinned out, so that a fixed table spans decades
 * with the same relative error (an exponential histogram).
 */

/**
 * A write's age is estimated from timestamped samples of the store's revision. The time between two samples may grow to
 * this fraction of their age. With a clock drift of 2 % on top, the estimate's error stays below 10 %.
 */
const GAP_SHARE = 0.075;
/** How many samples of the store's revision the table holds. After thinning, ten years need at most 480 samples. */
const MARKS = 512;
/** The unit of the stored times. A 32-bit count of this unit overflows after 34 years. */
const UNIT_MS = 250;
const UINT32_MAX = 0xffffffff;

export class RevisionTimes {
	/** The revision of each sample, relative to `base`, the oldest first. */
	private readonly revisions = new Uint32Array(MARKS);
	/** The time of each sample, in units of UNIT_MS. */
	private readonly times = new Uint32Array(MARKS);
	private count = 0;
	private base = 0;

	/** Notes that at `timeMs` the store's revision was at most `revision`. It allocates nothing. */
	note(revision: number, timeMs: number): void {
		const { revisions, times } = this;
		const last = this.count === 0 ? Infinity : this.base + revisions[this.count - 1];
		// The store's revision falls only if the cluster was restored from a backup.
		if (revision < last || revision - this.base > UINT32_MAX) {
			this.base = revision;
			this.count = 0;
		}
		const time = Math.floor(timeMs / UNIT_MS);
		if (this.count === MARKS) this.thin(time);
		if (revision !== last) this.count++;
		revisions[this.count - 1] = revision - this.base;
		times[this.count - 1] = time;
	}

	/** As `note`, but only if there is no sample yet. */
	begin(revision: number, timeMs: number): void {
		if (this.count === 0) this.note(revision, timeMs);
	}

	/** @returns a lower bound on the time at which this revision was written; -Infinity if no lower one was sampled */
	writtenAfterMs(revision: number): number {
		let at = this.count - 1;
		while (at >= 0 && this.base + this.revisions[at] >= revision) at--;
		return at < 0 ? -Infinity : this.times[at] * UNIT_MS;
	}

	/**
	 * Makes room in the full table of samples. It drops each sample whose removal leaves a time gap of at most GAP_SHARE
	 * times the age of the next newer sample. If none qualifies, it drops the oldest sample.
	 */
	private thin(now: number): void {
		const { revisions, times } = this;
		let kept = 1;
		for (let at = 1; at < MARKS; at++) {
			if (at < MARKS - 1 && times[at + 1] - times[kept - 1] <= GAP_SHARE * (now - times[at + 1])) continue;
			revisions[kept] = revisions[at];
			times[kept++] = times[at];
		}
		this.count = Math.min(kept, MARKS - 1);
		if (kept < MARKS) return;
		revisions.copyWithin(0, 1);
		times.copyWithin(0, 1);
	}
}
