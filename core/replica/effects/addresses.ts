/**
 * Keeps the address of each member. The configuration has the address that a member had when it was added, which we
 * call its home. A router may later give a board another address. So the node also learns addresses, but only from
 * answers to its own HELLOs (peers/hello.ts).
 *
 * If a member is silent at a learned address, the node sends to its home again. It remembers the learned address too, so
 * that it can ask at both.
 */
import { Columns } from "../../columns.ts";
import { EVENT_ADDRESS } from "../../events.ts";
import type { Trace } from "../../ports.ts";
import type { Raft } from "../../raft/raft.ts";

/** Number of ports: an endpoint is `address * PORTS + port`. */
const PORTS = 0x10000;

/** @returns address and port as one number, 0 for none */
export function endpointOf(address: number, port: number): number {
	return address * PORTS + port;
}

export class Addresses {
	/** By slot: the address to which the node sends now; 0 if it is unknown. */
	readonly addresses: Float64Array;
	/** By slot: the port to which the node sends now. */
	readonly ports: Float64Array;
	/** By slot: the endpoint that the configuration or the application gives; 0 for unknown. */
	readonly homes: Float64Array;
	/** By slot: the last endpoint that was learned, 0 for none. */
	readonly learned: Float64Array;
	/** By slot: when the node last probed an unconfirmed address of the member (a "rumour", see peers/hello.ts). */
	readonly followedMs: Float64Array;
	/** By slot: when the member last answered a HELLO. */
	readonly answeredMs: Float64Array;
	/** By slot: since when the node has searched for the member without an answer; Infinity while it is not searching. */
	readonly unansweredMs: Float64Array;
	/** How often the node has changed the address that it sends to, since boot. */
	moves = 0;
	readonly raft: Raft;
	private readonly trace: Trace;
	/** By slot: the id of the node that these addresses belong to. */
	private readonly ids: Uint8Array;
	private readonly incarnations: Uint16Array;
	/** By slot: the endpoint in the configuration, to notice when it changes. */
	private readonly hints: Float64Array;

	constructor(raft: Raft, slots: number, trace: Trace) {
		this.raft = raft;
		this.trace = trace;
		const columns = new Columns(slots, 67);
		this.addresses = columns.float64();
		this.ports = columns.float64();
		this.homes = columns.float64();
		this.learned = columns.float64();
		this.followedMs = columns.float64().fill(-Infinity);
		this.answeredMs = columns.float64().fill(-Infinity);
		this.unansweredMs = columns.float64().fill(Infinity);
		this.hints = columns.float64();
		this.incarnations = columns.uint16();
		this.ids = columns.uint8();
		columns.end();
	}

	/**
	 * Adopts the configuration's address for each node that is new in its slot, or whose configured address has changed.
	 */
	refresh(): void {
		const { configuration, slots, previous } = this.raft;
		for (let slot = 0; slot < this.ids.length; slot++) {
			let from = configuration;
			let isThere = slot < configuration.count && configuration.ids[slot] !== 0;
			if (!isThere) {
				// A leader that restarted after a removal must still reach the removed member, to inform it.
				from = previous;
				isThere = slot < previous.count && previous.ids[slot] !== 0;
			}
			const address = isThere ? from.addresses[slot] : 0;
			const port = isThere ? from.ports[slot] : 0;
			const hint = endpointOf(address, port);
			const isSame = this.ids[slot] === slots.ids[slot] && this.incarnations[slot] === slots.incarnations[slot];
			// Keep the last address of a removed member, because the leader must still inform it.
			if (isSame && (!isThere || hint === this.hints[slot])) continue;
			if (!isSame) this.followedMs[slot] = this.answeredMs[slot] = -Infinity;
			this.unansweredMs[slot] = Infinity;
			this.ids[slot] = slots.ids[slot];
			this.incarnations[slot] = slots.incarnations[slot];
			this.hints[slot] = hint;
			this.learned[slot] = 0;
			this.setHome(slot, address, port);
		}
	}

	/** Sets the member's home and sends there from now on, whatever the configuration says. */
	setHome(slot: number, address: number, port: number): void {
		this.homes[slot] = endpointOf(address, port);
		this.addresses[slot] = address;
		this.ports[slot] = port;
	}

	/** @returns the endpoint to which the node sends to the member in `slot` */
	endpoint(slot: number): number {
		return endpointOf(this.addresses[slot], this.ports[slot]);
	}

	/** @returns true if the node reaches some member at another address than that in the configuration */
	hasMoved(): boolean {
		const { hints } = this;
		for (let slot = 0; slot < hints.length; slot++) if (this.endpoint(slot) !== hints[slot]) return true;
		return false;
	}

	/** Notes that the member in `slot` has answered a HELLO from this address. */
	learn(slot: number, address: number, port: number): void {
		this.answeredMs[slot] = this.raft.nowMs;
		this.unansweredMs[slot] = Infinity;
		this.learned[slot] = endpointOf(address, port);
		this.move(slot, address, port);
	}

	/** @returns how many members have answered this node within the last milliseconds */
	answeredWithin(milliseconds: number): number {
		const sinceMs = this.raft.nowMs - milliseconds;
		let count = 0;
		for (let slot = 0; slot < this.answeredMs.length; slot++) if (this.answeredMs[slot] >= sinceMs) count++;
		return count;
	}

	/** Sends to the member's home again, because the member is silent at its current address. */
	fallBack(slot: number): void {
		const home = this.homes[slot];
		if (home === 0 || home === this.endpoint(slot)) return;
		// Mark: a node replaces a learned address that fell silent by the configured one
		this.move(slot, Math.floor(home / PORTS), home % PORTS);
	}

	private move(slot: number, address: number, port: number): void {
		if (this.addresses[slot] === address && this.ports[slot] === port) return;
		this.addresses[slot] = address;
		this.ports[slot] = port;
		this.moves++;
		this.trace.event(EVENT_ADDRESS, slot, address, port);
	}
}
