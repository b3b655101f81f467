/**
 * The names of snapshots: of the node's own snapshot, and of the one that it receives from a leader.
 */
import { NOBODY } from "../../configuration";

/** The numbers that identify a snapshot. */
class SnapshotName {
	/** The last entry that the snapshot covers, and its term. */
	index = 0;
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

/** This node's own snapshot. `withheldSize` and `withheldHash` name the form without state, which a witness gets. */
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
	/**
	 * Slot of the leader that sends the snapshot, or NOBODY if none is coming; the leader's term, and its latest round.
	 */
	sender = NOBODY;
	leaderTerm = 0;
	round = 0;
	/** When the latest chunk arrived, in milliseconds. */
	heardMs = -Infinity;
	/** Bytes that are stored so far, which is where the chunk goes. At 0 the caller begins a snapshot slot in flash. */
	offset = 0;
	/**
	 * True: store `message.bytes[chunkOffset, +chunkLength)` of the message just received, then tell `snapshotStored`.
	 */
	chunkPending = false;
	chunkOffset = 0;
	chunkLength = 0;
	/** Slot of the member that sends the chunks in the leader's place, or NOBODY; and when its latest one arrived. */
	helper = NOBODY;
	helpedMs = -Infinity;
	/** Slot of the member that was asked last whether it has the snapshot. */
	asked = NOBODY;
	/** Hash of a snapshot that a helper sent in vain. Only the leader is asked for it again. */
	refusedHash = 0;
	/** True while this node's state differs and the leader's state must replace it. The log stays. */
	replacesState = false;
}
