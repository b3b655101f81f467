/**
 * Which other nodes differ from this one, as far as they have answered, and why this node refuses to serve.
 * The rule is in ../refusal.ts.
 */

/** Nodes that are remembered. No cluster has more members. */
const NODES = 16;

export class Refusal {
	/** Why this node refuses to serve, a reason of core/reasons.ts; 0 if it serves. */
	reason = 0;
	/** STATE_DIFFERS while this node's state differs from that of most members; else 0. */
	ofState = 0;
	/** A bit by slot: members whose state differed from this node's at the last comparison. */
	otherStates = 0;
	/** The ids of the nodes that have answered a HELLO. */
	private readonly ids = new Uint8Array(NODES);
	/** For each of `ids`: how that node differs, as a reason of core/reasons.ts; 0 if it does not. */
	private readonly differences = new Uint16Array(NODES);
	private count = 0;

	/** @returns the reason of core/reasons.ts in which a node differs, or 0 if it does not or has not answered */
	differenceOf(id: number): number {
		const at = this.ids.indexOf(id);
		return at < 0 ? 0 : this.differences[at];
	}

	/** @returns true if the node has answered, and with this difference */
	isNoted(id: number, difference: number): boolean {
		const at = this.ids.indexOf(id);
		return at >= 0 && this.differences[at] === difference;
	}

	/**
	 * Notes a node's answer.
	 * @returns false if it is the same as the node's last answer
	 */
	note(id: number, difference: number): boolean {
		let at = this.ids.indexOf(id);
		if (at < 0) {
			// The new node replaces the oldest.
			at = this.count % NODES;
			this.count++;
			this.ids[at] = id;
			this.differences[at] = 0;
			if (difference === 0) return true;
		}
		if (this.differences[at] === difference) return false;
		this.differences[at] = difference;
		return true;
	}

	/** @returns how many of the nodes that have answered differ, or do not */
	countNodes(differ: boolean): number {
		let nodes = 0;
		for (let at = 0; at < NODES; at++) if (this.ids[at] !== 0 && (this.differences[at] !== 0) === differ) nodes++;
		return nodes;
	}

	/** @returns the reason in which the first differing node differs, or 0 if none does */
	firstDifference(): number {
		for (let at = 0; at < NODES; at++) if (this.differences[at] !== 0) return this.differences[at];
		return 0;
	}
}
