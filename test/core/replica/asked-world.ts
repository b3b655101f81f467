/** A simulated world of whole replicas with a client. */
import assert from "node:assert/strict";
import type { Client } from "../../../core/client/client.ts";
import { getFrom } from "../../../core/client/node-calls.ts";
import { PROFILE_M } from "../../../core/limits.ts";
import type { Member } from "../../../core/replica/member.ts";
import { PeerRow } from "../../../core/replica/status/peer-row.ts";
import { PEER_ID } from "../../../core/wire/status.ts";
import { CALM } from "../../../sim/options/links.ts";
import type { SimulatedNode, Watcher, World } from "../../../sim/world/world.ts";
import type { SimulatedAnswer, SimulatedClient } from "../client/simulated-client.ts";
import { encode } from "../store/machine.ts";

export const OPTIONS = { seed: 1, limits: PROFILE_M, flashBytes: 512 * 1024, network: CALM };

export function booted(world: World): World {
	for (const node of world.nodes) world.boot(node);
	return world;
}

export function started(world: World): World {
	booted(world);
	assert.ok(world.runUntil(() => world.leader() !== undefined, 10_000));
	world.run(world.nowMs + 1000);
	return world;
}

/** Runs the world until a call is answered. */
export function ask(w: World, verb: (answered: (answer: SimulatedAnswer) => void) => boolean): SimulatedAnswer {
	let found: SimulatedAnswer | undefined;
	assert.ok(verb((answer) => (found = answer)));
	assert.ok(
		w.runUntil(() => found !== undefined, w.nowMs + 20_000),
		"a call was not answered",
	);
	return found as unknown as SimulatedAnswer;
}

export function askNode(
	w: World,
	client: SimulatedClient,
	verb: (client: Client, call: number) => number,
): SimulatedAnswer {
	return ask(w, (answered) => client.call(verb, answered));
}

/** Proposes a command of the client's session at the leader, and waits until all nodes have applied it. */
export function propose(w: World, client: SimulatedClient, fields: object, key = "", value = ""): void {
	const { session } = client.client.attempts;
	const payload = encode({ session: session.id, sequence: session.nextSequence(), ...fields }, key, value);
	assert.ok((leaderOf(w).replica?.propose(payload, 0, payload.length) ?? -1) > 0);
	w.run(w.nowMs + 500);
}

export const key = Uint8Array.from(Buffer.from("key"));

export function get(id: number, how: number, notBefore = 0): (client: Client, call: number) => number {
	return (client, call) => getFrom(client, call, id, how, notBefore, key, 0, key.length);
}

export function leaderOf(w: World): SimulatedNode {
	const leader = w.leader();
	assert.ok(leader);
	return leader;
}

/** @returns the leader, once it has committed an entry of its term */
export function serving(w: World, withinMs = 20_000): SimulatedNode {
	const isServing = (): boolean => {
		const raft = w.leader()?.replica?.member?.raft;
		return raft !== undefined && raft.commitIndex >= raft.termStartIndex;
	};
	assert.ok(w.runUntil(isServing, w.nowMs + withinMs), "no leader has committed an entry of its term");
	return leaderOf(w);
}

export function followerOf(w: World): SimulatedNode {
	const follower = w.nodes.find((node) => node !== w.leader());
	assert.ok(follower);
	return follower;
}

export function memberOf(node: SimulatedNode): Member {
	return node.replica?.member ?? assert.fail(`node ${node.id} does not run as a member`);
}

export const raftOf = (node: SimulatedNode) => memberOf(node).raft;

/** @returns the row about a member in a node's table of its peers */
export function rowOf(node: SimulatedNode, id: number): Float64Array {
	const [raft, row] = [raftOf(node), new PeerRow()];
	for (let slot = 0; slot < raft.configuration.count; slot++)
		if (row.fill(raft, slot) && row.fields[PEER_ID] === id) return row.fields;
	return assert.fail(`node ${node.id} has no row about ${id}`);
}

export function takeSnapshot(w: World, node: SimulatedNode, withinMs = 1000): void {
	const { snapshots } = memberOf(node);
	const { taken } = snapshots;
	snapshots.take();
	w.wake(node, 0);
	assert.ok(w.runUntil(() => snapshots.taken > taken, w.nowMs + withinMs));
}

/** Tells a test only of the things that it names. */
export function observe(w: World, watcher: Partial<Watcher>): void {
	w.watcher = { booted() {}, lostPower() {}, turned() {}, sent() {}, traced() {}, struck() {}, ...watcher };
}

export function statusOf(node: SimulatedNode): Float64Array {
	assert.ok(node.replica);
	node.replica.status.fill();
	return node.replica.status.fields;
}

/** Cuts a node off from the other nodes but not from clients, or reconnects it. */
export function cut(w: World, node: SimulatedNode, isCut: boolean): void {
	for (const other of w.nodes) {
		if (other === node) continue;
		for (const [from, to] of [
			[node.address, other.address],
			[other.address, node.address],
		]) {
			if (isCut) w.links.cut(from, to);
			else w.links.mend(from, to);
		}
	}
}
