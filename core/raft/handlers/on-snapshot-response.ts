/** The response to a chunk of a snapshot, at the leader. */
import { hearPeer } from "../commit.ts";
import {
	type Message,
	SNAPSHOT_RESPONSE_INDEX,
	SNAPSHOT_RESPONSE_OFFSET,
	SNAPSHOT_RESPONSE_ROUND,
} from "../data/messages.ts";
import { NO_PEER, WITNESS_PEER } from "../data/peer-slots.ts";
import { SNAPSHOT } from "../data/progress.ts";
import { LEADER } from "../data/role.ts";
import { ignore } from "../rules/credibility.ts";
import { chunkLength, notePath } from "../rules/paths.ts";
import { sendChunk, sendState, startSnapshot } from "../rules/snapshot.ts";
import { help } from "../rules/snapshot-source.ts";
import type { RaftState } from "../state.ts";

/** Sends the chunk that the peer asks for. After a late response, the chunk is sent only with the next heartbeat. */
export function onSnapshotResponse(node: RaftState, message: Message): void {
	const fields = message.fields;
	if (fields[SNAPSHOT_RESPONSE_ROUND] === 0) {
		help(node, message);
		return;
	}
	if (node.role !== LEADER || node.peerKind[message.sender] === NO_PEER) return;
	const progress = node.progress;
	const slot = message.sender;
	if (!hearPeer(node, slot, fields[SNAPSHOT_RESPONSE_ROUND])) {
		ignore(node, message);
		return;
	}
	// A blank node responds to an append this way: it cannot use entries without the state before them. So does a node
	// with a corrupt entry that no member could repair. It may have acknowledged that entry before.
	if (progress.state[slot] !== SNAPSHOT && fields[SNAPSHOT_RESPONSE_INDEX] === 0) {
		if (node.snapshot.size > 0) startSnapshot(node, slot);
		return;
	}
	if (progress.state[slot] !== SNAPSHOT && (node.refusal.otherStates & (1 << slot)) !== 0) {
		sendState(node, slot, fields[SNAPSHOT_RESPONSE_INDEX], fields[SNAPSHOT_RESPONSE_OFFSET]);
		return;
	}
	if (progress.state[slot] !== SNAPSHOT || fields[SNAPSHOT_RESPONSE_INDEX] !== node.snapshot.index) {
		// Mark: a leader gets the response to a chunk that it no longer waits for
		return;
	}
	if (progress.snapshotIndex[slot] !== node.snapshot.index) return;
	const offset = fields[SNAPSHOT_RESPONSE_OFFSET];
	const before = progress.snapshotOffset[slot];
	if (offset >= (node.peerKind[slot] === WITNESS_PEER ? node.snapshot.withheldSize : node.snapshot.size)) {
		ignore(node, message);
		return;
	}
	const sent = chunkLength(node, slot);
	progress.snapshotOffset[slot] = offset;
	if (offset <= before) {
		// Mark: a leader gets the response to a chunk twice
		return;
	}
	progress.moved[slot] = 1;
	// Another member may have sent more in the meantime, and that says nothing about the path from here.
	if (progress.hasPaths && offset - before <= sent) notePath(node, slot, offset - before);
	sendChunk(node, slot);
}
