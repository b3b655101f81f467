/**
 * Chooses the member to ask. The client may ask any member. A member that does not lead answers with the leader's id
 * (Raft §8, thesis §6.2). This is only a hint: it may be old, and two members may name each other.
 */
import type { Endpoints } from "./endpoints";
import { NO_ENDPOINT } from "./endpoints";
import type { Jitter } from "./timing";

export class Leader {
	/** Place of the last known leader, or NO_ENDPOINT. */
	place = NO_ENDPOINT;
	/** Id of a leader that a hint named but that is not listed, 0 for none. The driver may look up its address. */
	stranger = 0;
	/** A bit by place: members that could not help since the last member that could. */
	private asked = 0;
	/** The highest term in any member's answer. */
	term = 0;
	private readonly members: Endpoints;
	private readonly jitter: Jitter;

	constructor(members: Endpoints, jitter: Jitter) {
		this.members = members;
		this.jitter = jitter;
	}

	/** @returns the place to ask first: the leader if it is known, else a random member, so that clients spread */
	first(): number {
		return this.place === NO_ENDPOINT ? this.jitter.below(this.members.count) : this.place;
	}

	/**
	 * Notes that the member at `place` could not help.
	 * @param avoided a bit by place: members that are left out, unless no other is left
	 * @returns another place; each is tried once before any is repeated, because some members may be dead for long
	 */
	another(place: number, avoided = 0): number {
		const count = this.members.count;
		const all = (1 << count) - 1;
		this.asked |= avoided | (1 << place);
		if (this.asked === all) this.asked = avoided | (1 << place);
		if (this.asked === all) this.asked = count === 1 ? 0 : 1 << place;
		let left = 0;
		for (let at = 0; at < count; at++) if ((this.asked & (1 << at)) === 0) left++;
		let skip = this.jitter.below(left);
		for (let at = 0; ; at++) {
			if ((this.asked & (1 << at)) !== 0) continue;
			if (skip-- === 0) return at;
		}
	}

	/** The member at `place` answered as only a leader does. */
	seen(place: number, term: number): void {
		if (term < this.term) return;
		this.term = term;
		this.place = place;
		this.asked = 0;
	}

	/** The member at `place` is silent, or says that it does not lead. */
	lost(place: number): void {
		if (this.place === place) this.place = NO_ENDPOINT;
	}

	/**
	 * Takes a leader hint from the member at `place`.
	 * @returns the leader's place, or NO_ENDPOINT if the hint is of an older term, names a member that is not listed, or
	 * names its own sender
	 */
	follow(place: number, id: number, term: number): number {
		this.lost(place);
		if (term < this.term) {
			// Mark: a client gets a hint to the leader of an older term
			return NO_ENDPOINT;
		}
		this.term = term;
		const hinted = this.members.placeOf(id);
		if (hinted === place) return NO_ENDPOINT;
		if (hinted === NO_ENDPOINT) this.stranger = id;
		if (hinted !== NO_ENDPOINT) this.place = hinted;
		return hinted;
	}
}
