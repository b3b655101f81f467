/**
 * How a setting begins: one node is elected, and all messages arrive at once and in order. From there, a change
 * of the members is only a few steps away.
 */
import { assert } from "../../core/assert.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import { heartbeat } from "../../core/raft/tick.ts";
import { type Datagrams, fill } from "./datagrams.ts";
import type { Histories } from "./history.ts";
import { checkStep } from "./invariants.ts";
import type { Node } from "./node.ts";

/** Tables that give the numbers in a row of the model their meaning. */
interface Tables {
	readonly datagrams: Datagrams;
	readonly histories: Histories;
	readonly node: Node;
}

/**
 * @param row `nodes` blank nodes; becomes the row of a cluster that `leader` leads in term 1, without messages in
 * flight
 */
export function lead({ datagrams, histories, node }: Tables, nodes: number, row: Uint32Array, leader: number): void {
	const { states } = node;
	const flight: number[] = [];

	function take(slot: number, act: (node: Node) => void): void {
		const before = states.at(row[slot]);
		const step = node.step(row[slot], act);
		const after = states.at(step.to);
		checkStep(before, after, step, datagrams);
		row[nodes] = histories.after(row[nodes], before, after, step);
		row[slot] = step.to;
		flight.push(...step.sends);
	}

	function settle(): void {
		for (;;) {
			const slot = row.subarray(0, nodes).findIndex((state) => states.at(state).isWriting);
			if (slot >= 0) take(slot, (one) => one.persisted());
			else if (flight.length > 0) {
				const datagram = datagrams.table.at(flight.shift() as number);
				take(datagram.to, ({ codec, message, raft }) => {
					fill(message, datagram, codec);
					raft.receive(message);
				});
			} else return;
		}
	}

	take(leader, ({ raft }) => raft.tick(raft.electionDeadlineMs));
	settle();
	take(leader, ({ raft }) => heartbeat(raft));
	settle();
	assert(states.at(row[leader]).role === LEADER, "the intended leader was not elected");
	for (let slot = 0; slot < nodes; slot++)
		assert(states.at(row[slot]).commitIndex === 1, "a node does not know what is committed");
}
