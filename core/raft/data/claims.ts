/**
 * What members have confirmed about themselves in a HELLO, and how far ahead a term, index or round may be before a
 * node asks for such a confirmation. rules/credibility.ts uses both.
 */

/**
 * Elections that a node may miss and still believe the next term at once. At one failed election a second
 * this is a quarter of an hour. The count starts at the term of the log's last entry, so small steps do
 * not add up: the bound moves only when an entry of the higher term is in the log.
 */
const FAR_TERMS = 1024;

/** Entries that a node may miss and still believe the next index at once: at 1,000 entries a second, seven weeks. */
export const FAR_INDEXES = 0x100000000;

/**
 * Rounds that a follower may miss: at one round a heartbeat, two and a half minutes. A larger step needs two datagrams.
 * A forged round within this bound makes that follower ignore TimeoutNow messages for at most that long.
 */
export const FAR_ROUNDS = 1024;

/** The last index at which commands are proposed. No-ops and configurations still find room after it. */
export const INDEX_LAST = 0xffffffff0000;

/**
 * Each boot of a node has a 48-bit id, its "name": the boot epoch from the node's flash, then 16 random bits. A later
 * boot has a higher epoch. If two boots have the same epoch, the flash was restored from an old image, or two boards
 * run copies of one image.
 */
const BOOT_RANDOM = 0x10000;

/** @returns the name of a boot */
export function bootName(epoch: number, random: number): number {
	return epoch * BOOT_RANDOM + (random % BOOT_RANDOM);
}

/** @returns true if `boot` cannot come after `known`, another boot of the same node */
export function isOldBoot(boot: number, known: number): boolean {
	return boot !== known && Math.floor(boot / BOOT_RANDOM) <= Math.floor(known / BOOT_RANDOM);
}

export class Claims {
	/** The node's term when it started. */
	startTerm = 0;
	/**
	 * A bit by slot: members that need a HELLO, for example to confirm a number that is far ahead. The replica asks each
	 * member once, then clears its bit.
	 */
	asks = 0;
	/**
	 * What the members confirmed in answer to a HELLO, by slot: first all terms, then all last indices, then all boots.
	 */
	private readonly confirmed: Float64Array;
	private readonly slots: number;
	/**
	 * True if this node votes only for members that have answered a HELLO. Their answer may reveal that this node's flash
	 * is an old image.
	 */
	private readonly needsAnswers: boolean;
	/** The last round that was too far ahead. */
	private farRound = 0;
	/** The term of `farRound`. */
	private farTerm = 0;
	/** The last round that was accepted because it closely followed `farRound`. */
	private nearRound = 0;

	constructor(slots: number, needsAnswers: boolean) {
		this.needsAnswers = needsAnswers;
		this.slots = slots;
		this.confirmed = new Float64Array(3 * slots);
	}

	/** Records a member's answer to a HELLO: its term and the last index of its log. */
	confirm(slot: number, term: number, lastIndex: number): void {
		this.confirmed[slot] = term;
		this.confirmed[this.slots + slot] = lastIndex;
		this.asks &= ~(1 << slot);
	}

	/** Forgets the member at a slot: the slot will be given to another node. */
	vacated(slot: number): void {
		this.confirm(slot, 0, 0);
		this.confirmBoot(slot, 0);
	}

	/** @returns the latest boot that the member confirmed; 0 if it has not answered since this node's own boot */
	bootOf(slot: number): number {
		return this.confirmed[2 * this.slots + slot];
	}

	confirmBoot(slot: number, boot: number): void {
		this.confirmed[2 * this.slots + slot] = boot;
	}

	/** Forgets all confirmed boots, as if no member had answered. */
	forgetBoots(): void {
		for (let slot = 0; slot < this.slots; slot++) this.confirmBoot(slot, 0);
	}

	/** @returns true if this node may vote for the member, and count its vote */
	hasAnswered(slot: number): boolean {
		return this.bootOf(slot) !== 0 || !this.needsAnswers;
	}

	/**
	 * Checks that a member's term is not implausibly far ahead.
	 * @param lastTerm of the node's own log
	 */
	isTermNear(slot: number, term: number, lastTerm: number): boolean {
		const base = Math.max(lastTerm, this.startTerm, this.confirmed[slot]);
		return term - base <= FAR_TERMS;
	}

	/**
	 * Checks that a member's index is not implausibly far ahead.
	 * @param lastIndex of the node's own log
	 */
	isIndexNear(slot: number, index: number, lastIndex: number): boolean {
		return index - Math.max(lastIndex, this.confirmed[this.slots + slot]) <= FAR_INDEXES;
	}

	/**
	 * Decides on a leader's round that is far above every round answered so far. The node believes it when the leader
	 * sends another round closely after it. A copy of the same datagram proves nothing.
	 * @returns true if the round is believed
	 */
	isRoundNear(term: number, round: number): boolean {
		if (term === this.farTerm) {
			if (round === this.nearRound) return true;
			if (round > this.farRound && round - this.farRound <= FAR_ROUNDS) {
				this.nearRound = round;
				return true;
			}
		}
		this.farTerm = term;
		this.farRound = round;
		this.nearRound = 0;
		return false;
	}
}
