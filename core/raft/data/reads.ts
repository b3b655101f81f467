/** The linearizable reads that wait at a node. */
import { Columns } from "../../columns.ts";

/** Round of a read that waits for the leader to open its next round. */
const UNOPENED = 0;

/** Reads that wait at the leader, in order of arrival. The rule is in rules/read-index.ts. */
export class Reads {
	count = 0;
	/** Of `count`: the latest reads, which wait for a round to open. */
	unopened = 0;
	/** Of `count`: requests of followers for a read index. */
	private remote = 0;
	/** A ring in order of arrival. The call of a follower's request is `-slot - 1`, from the follower's peer slot. */
	readonly call: Float64Array;
	/** By index in the ring: the token of a follower's request. */
	readonly token: Float64Array;
	readonly index: Float64Array;
	readonly round: Float64Array;
	head = 0;
	/** The latest round that reads wait for. */
	opened = 0;
	/** The latest round that a quorum has confirmed. */
	confirmed = 0;
	/** True if reads were waiting at the last check-quorum. */
	wasBusy = false;
	/** True if a read has left the ring since the last check-quorum. */
	hasMoved = false;

	/**
	 * Allocates the ring.
	 * @param capacity the maximum number of this node's own waiting reads
	 * @param slots the number of peer slots: each follower may have one request waiting
	 */
	constructor(capacity: number, slots: number) {
		const columns = new Columns(capacity + slots, 32);
		this.call = columns.float64();
		this.token = columns.float64();
		this.index = columns.float64();
		this.round = columns.float64();
		columns.end();
	}

	/**
	 * Adds a read of this node.
	 * @param capacity as for the constructor
	 * @returns false if there is no room
	 */
	add(call: number, capacity: number): boolean {
		if (this.count - this.remote === capacity) return false;
		this.push(call);
		return true;
	}

	/**
	 * Adds a request of the follower at `slot`.
	 * @returns false while another request of this follower waits
	 */
	addRemote(slot: number, token: number): boolean {
		const call = -slot - 1;
		const capacity = this.call.length;
		for (let i = 0; i < this.count; i++) if (this.call[(this.head + i) % capacity] === call) return false;
		this.token[(this.head + this.count) % capacity] = token;
		this.push(call);
		this.remote++;
		return true;
	}

	private push(call: number): void {
		let slot = this.head + this.count;
		if (slot >= this.call.length) slot -= this.call.length;
		this.call[slot] = call;
		this.round[slot] = UNOPENED;
		this.count++;
		this.unopened++;
	}

	/** Removes the request of the follower at `slot`, because the slot will be given to another node. */
	vacated(slot: number): void {
		const { call, index, round, token } = this;
		const capacity = call.length;
		let question = 0;
		while (question < this.count && call[(this.head + question) % capacity] !== -slot - 1) question++;
		if (question === this.count) return;
		if (question >= this.count - this.unopened) this.unopened--;
		this.count--;
		this.remote--;
		for (let i = question; i < this.count; i++) {
			const to = (this.head + i) % capacity;
			const from = (to + 1) % capacity;
			call[to] = call[from];
			token[to] = token[from];
			index[to] = index[from];
			round[to] = round[from];
		}
	}

	/** The node starts to lead a new term, whose rounds begin at 1. */
	reset(): void {
		this.opened = 0;
		this.confirmed = 0;
		this.wasBusy = false;
	}

	/** Removes the first read. */
	pop(): void {
		this.hasMoved = true;
		this.count--;
		if (this.call[this.head] < 0) this.remote--;
		if (++this.head === this.call.length) this.head = 0;
	}
}

/**
 * Linearizable reads that wait at a follower, in order of arrival. One request to the leader covers all reads that
 * waited when it was sent. The rule is in rules/follower-reads.ts.
 */
export class FollowerReads {
	count = 0;
	/** Of `count`: reads that the request in flight covers. */
	asked = 0;
	/** Of `count`: later reads, which wait for the next request. */
	unasked = 0;
	/** Identifies the request in flight. The leader's response echoes it. */
	token: number;
	/** When the request in flight was sent, in milliseconds. */
	askedMs = 0;
	/** A ring in order of arrival. */
	readonly call: Float64Array;
	readonly index: Float64Array;
	readonly acceptedMs: Float64Array;
	head = 0;
	/** When the node next asks its leader to report each commit (rules/listeners.ts). */
	listenAgainMs = 0;

	/**
	 * Allocates the ring.
	 * @param capacity the maximum number of waiting reads
	 * @param start a random u32, from which the tokens start
	 */
	constructor(capacity: number, start: number) {
		const columns = new Columns(capacity, 24);
		this.call = columns.float64();
		this.index = columns.float64();
		this.acceptedMs = columns.float64();
		columns.end();
		this.token = start * 0x10000;
	}

	/** @returns false if there is no room */
	add(call: number, nowMs: number): boolean {
		if (this.count === this.call.length) return false;
		const slot = (this.head + this.count) % this.call.length;
		this.call[slot] = call;
		this.acceptedMs[slot] = nowMs;
		this.count++;
		this.unasked++;
		return true;
	}

	/** Records the leader's response: the reads of the request may be served once the state has reached `index`. */
	answered(index: number): void {
		const first = this.count - this.unasked - this.asked;
		for (let i = 0; i < this.asked; i++) this.index[(this.head + first + i) % this.call.length] = index;
		this.asked = 0;
	}

	/** Removes the first read. */
	pop(): void {
		this.count--;
		if (++this.head === this.call.length) this.head = 0;
	}
}
