/** Whole replicas that compare their states, and errors in the memory or the snapshot of one of them. */
import assert from "node:assert/strict";
import { EVENT_DIFFERS, EVENT_REBUILT } from "../../../core/events.ts";
import { DONE, STATE_DIFFERS } from "../../../core/reasons.ts";
import { HELLO_FLAG } from "../../../core/wire/frame.ts";
import { PEER_DIFFERENCE } from "../../../core/wire/status.ts";
import { flipValue } from "../../../sim/faults/memory-strikes.ts";
import { type SimulatedNode, World } from "../../../sim/world/world.ts";
import { SimulatedClient } from "../client/simulated-client.ts";
import { ask, memberOf, OPTIONS, observe, rowOf, started, takeSnapshot } from "./asked-world.ts";

/** Leaders start a comparison at this interval; differences are resolved soon after. */
export const PERIOD_MS = 12_000;

export function hashOf(node: SimulatedNode): number {
	return memberOf(node).store.stateHash();
}

/** A cluster with some keys, a client, and the events of its nodes. */
export class Compared extends World {
	readonly client: SimulatedClient;
	private readonly told: { readonly id: number; readonly event: number; readonly reason: number }[] = [];
	/** HELLO datagrams as they were sent. */
	readonly hellos: { readonly to: number; readonly from: number; readonly bytes: Uint8Array }[] = [];

	constructor(nodes: number, witnesses = 0, seed = OPTIONS.seed, quietAfterMs = 0) {
		super({ ...OPTIONS, nodes, witnesses, seed, quietAfterMs });
		observe(this, {
			sent: ({ address }, bytes) => {
				if ((bytes[0] & HELLO_FLAG) !== 0) this.hellos.push({ to: bytes[7], from: address, bytes: bytes.slice() });
			},
			traced: ({ id }, event, a, b) => this.told.push({ id, event, reason: event === EVENT_DIFFERS ? b : a }),
		});
		started(this);
		this.client = new SimulatedClient(this, 1, 1);
		for (const key of ["a", "b", "key"]) this.put(key, "value");
		this.run(this.nowMs + 1000);
	}

	put(key: string, value: string): void {
		assert.equal(ask(this, (answered) => this.client.put(key, value, answered)).reason, DONE);
	}

	/** @returns the nodes that reported an event, one item for each report */
	tellers(event: number): number[] {
		const about = this.told.filter((one) => one.event === event);
		return about.filter(({ reason }) => event === EVENT_REBUILT || reason === STATE_DIFFERS).map(({ id }) => id);
	}

	/** Waits until a node has this state and serves clients. */
	awaitState(node: SimulatedNode, hash: number, limitMs: number): void {
		const isRight = () => hashOf(node) === hash && memberOf(node).raft.refusal.reason === 0;
		assert.ok(this.runUntil(isRight, this.nowMs + limitMs), `node ${node.id} is not right after ${limitMs} ms`);
	}

	/** @returns what one node believes another node to differ in */
	difference(node: SimulatedNode, other: SimulatedNode): number {
		return rowOf(node, other.id)[PEER_DIFFERENCE];
	}
}

/** Flips a bit in a node's memory, then optionally takes a snapshot of that state before any node notices. */
export function spoil(world: Compared, node: SimulatedNode, hasSnapshot: boolean): void {
	flipValue(memberOf(node).store, 0);
	if (hasSnapshot) takeSnapshot(world, node);
}
