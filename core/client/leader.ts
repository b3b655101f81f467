/**
 * Chooses the member to ask. The client may ask any member. A member that does not lead answers with the leader's id
 * (Raft §8, thesis §6.2). This is only a hint: it may be old, and two members may name each other.
 */
import type { Endpoints } from "./endpoints.ts";
import { NO_ENDPOINT } from "./endpoints.ts";
import type { Jitter } from "./timing.ts";

export class Leader {
	/** Member index of the last known leader, or NO_ENDPOINT. */
	place = NO_ENDPOINT;
	/** Id of a leader that a hint named but that is not listed, 0 for none. The driver may look up its address. */
	stranger = 0;
	/** One bit for each member index: the members that were tried in vain since the last success. */
	private asked = 0;
	/** The highest term in any member's answer. */
	term = 0;
	private readonly members: Endpoints;
	private readonly jitter: Jitter;

	constructor(members: Endpoints, jitter: Jitter) {
		this.members = members;
		this.jitter = jitter;
	}

	/**
	 * @returns the index of the member to ask first: the leader if it is known, else a random member, to spread the load
	 */
	first(): number {
		return this.place === NO_ENDPOINT ? this.jitter.below(this.members.count) : this.place;
	}

	/**
	 * Notes that the member at `memberIndex` could not help, and chooses another. Each member is tried once before any is
	 * tried again, because some may be down for a long time.
	 * @param avoided one bit for each member index: members to skip, unless no other is left
	 * @returns the index of the member to ask next
	 */
	another(memberIndex: number, avoided = 0): number {
		const count = this.members.count;
		const all = (1 << count) - 1;
		this.asked |= avoided | (1 << memberIndex);
		if (this.asked === all) this.asked = avoided | (1 << memberIndex);
		if (this.asked === all) this.asked = count === 1 ? 0 : 1 << memberIndex;
		let left = 0;
		for (let at = 0; at < count; at++) if ((this.asked & (1 << at)) === 0) left++;
		let skip = this.jitter.below(left);
		for (let at = 0; ; at++) {
			if ((this.asked & (1 << at)) !== 0) continue;
			if (skip-- === 0) return at;
		}
	}

	/** Notes that the member at `memberIndex` gave an answer that only a leader gives. */
	seen(memberIndex: number, term: number): void {
		if (term < this.term) return;
		this.term = term;
		this.place = memberIndex;
		this.asked = 0;
	}

	/** Notes that the member at `memberIndex` is silent, or says that it is not the leader. */
	lost(memberIndex: number): void {
		if (this.place === memberIndex) this.place = NO_ENDPOINT;
	}

	/**
	 * Follows a leader hint from the member at `memberIndex`.
	 * @returns the leader's member index; or NO_ENDPOINT if the hint is from an older term, names a member that is not
	 * listed, or names its own sender
	 */
	follow(memberIndex: number, id: number, term: number): number {
		this.lost(memberIndex);
		if (term < this.term) {
			// Mark: a client gets a hint to the leader of an older term
			return NO_ENDPOINT;
		}
		this.term = term;
		const hinted = this.members.placeOf(id);
		if (hinted === memberIndex) return NO_ENDPOINT;
		if (hinted === NO_ENDPOINT) this.stranger = id;
		if (hinted !== NO_ENDPOINT) this.place = hinted;
		return hinted;
	}
}
