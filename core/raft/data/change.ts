/**
 * A change of the configuration that is under way at the leader, and the buffers in which a node builds and reads
 * configurations.
 */
import { Configuration } from "../../configuration";
import { NO_CALL } from "./proposals";

/** Encodes a configuration in the payload of an entry. The caller supplies it: the consensus core knows no encoding. */
export interface ConfigurationEncoding {
	/** @returns the most bytes that a configuration of so many members takes */
	bytesMax(members: number): number;
	/** @returns the offset in `target` after the configuration and its index, or NO_ROOM (-1) if they do not fit */
	write(target: Uint8Array, offset: number, limit: number, configuration: Configuration): number;
	/** @returns false if `bytes[offset, +length)` is not a configuration; members take slots from 0 in ascending order */
	read(bytes: Uint8Array, offset: number, length: number, configuration: Configuration): boolean;
}

/** The leader's change of the configuration, and the node's buffers for configurations. */
export class Change {
	/** The call that asked for the change, or NO_CALL. */
	call = NO_CALL;
	/** Leader: true until the change ends. Each commit may advance it. */
	isUnderWay = false;
	/** Leader: the first round that tells members that the configuration is committed, and when it was; 0 before that. */
	committedRound = 0;
	committedMs = 0;
	/** The committed configuration leaves this leader out. It tells all members, hands over leadership and steps down. */
	isResigning = false;
	/** The resigning leader has started to hand over leadership. */
	handsOver = false;
	/** Leader: the draft waits for answers before it is appended: to `levels`, to `votersRound`, or to both. */
	isWaiting = false;
	/** The draft raises the level: every member must report that it speaks the new level (data/levels.ts). */
	isRaise = false;
	/**
	 * The draft changes the set of voters: a majority of the new voters must answer this round or a later one
	 * (rules/reachable.ts). 0 if it does not.
	 */
	votersRound = 0;
	askedMs = 0;
	readonly encoding: ConfigurationEncoding;
	/** A configuration that is being built or was read, with members in ascending order from slot 0; and its encoding. */
	readonly draft: Configuration;
	readonly bytes: Uint8Array;
	/** The last configuration that was known to be committed when another was appended, in the same order. */
	readonly settled: Configuration;

	constructor(members: number, encoding: ConfigurationEncoding) {
		this.encoding = encoding;
		this.draft = new Configuration(members);
		this.settled = new Configuration(members);
		this.bytes = new Uint8Array(encoding.bytesMax(members));
	}
}
