/** What a node knows about its own snapshot, and about the snapshot that it receives. */
import { NOBODY } from "../../configuration.ts";

/** The numbers that identify a snapshot. */
class SnapshotName {
	/** The index of the last entry that the snapshot covers. */
	index = 0;
	/** The term of that entry. */
	term = 0;
	/** Bytes of the whole snapshot; 0 if there is none. */
	size = 0;
	/** CRC-32C of the whole snapshot. */
	hash = 0;

	set(index: number, term: number, size: number, hash: number): void {
		this.index = index;
		this.term = term;
		this.size = size;
		this.hash = hash;
	}
}

/**
 * This node's own snapshot. `withheldSize` and `withheldHash` describe the form without state, which a witness gets.
 */
export class OwnSnapshot extends SnapshotName {
	withheldSize = 0;
	withheldHash = 0;
	/** A member needs the state at this entry or later. If this snapshot is older, the caller takes a new one. */
	wantedIndex = 0;
	/** When a member whose state differs last asked for a further chunk, in milliseconds. */
	fetchedMs = -Infinity;
}

/** The snapshot that a leader is sending, and its latest chunk, which the caller must store. */
export class IncomingSnapshot extends SnapshotName {
	/** Slot of the leader that sends the snapshot, or NOBODY if none is coming. */
	sender = NOBODY;
	/** The term of that leader. */
	leaderTerm = 0;
	/** The round of that leader's latest chunk. */
	round = 0;
	/** When the latest chunk arrived, in milliseconds. */
	heardMs = -Infinity;
	/** Bytes that are stored so far, which is where the chunk goes. At 0 the caller begins a snapshot slot in flash. */
	offset = 0;
	/**
	 * True if the caller must store `message.bytes[chunkOffset, +chunkLength)` of the message just received, and then
	 * call `Raft.snapshotStored`.
	 */
	chunkPending = false;
	chunkOffset = 0;
	chunkLength = 0;
	/** Slot of the helper, the member that sends the chunks instead of the leader; or NOBODY. */
	helper = NOBODY;
	/** When the helper's latest chunk arrived. */
	helpedMs = -Infinity;
	/** Slot of the member that was asked last whether it has the snapshot. */
	asked = NOBODY;
	/** Hash of a snapshot that arrived damaged from a helper. The node asks only the leader for that snapshot again. */
	refusedHash = 0;
	/** True while this node's state differs and the leader's state must replace it. The log stays. */
	replacesState = false;
}
