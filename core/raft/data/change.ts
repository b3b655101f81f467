/**
 * A change of the configuration that is under way at the leader, and the buffers in which a node builds and reads
 * configurations.
 */
import { Configuration, isVoting, NOBODY, ROLE_NONE } from "../../configuration.ts";
import { NO_CALL } from "./proposals.ts";

/** Encodes a configuration in the payload of an entry. The caller supplies it: the consensus core knows no encoding. */
export interface ConfigurationEncoding {
	/** @returns the most bytes that a configuration of this many members takes */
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
	/** Leader: the first round whose appends carry the commit of the configuration; 0 until it is committed. */
	committedRound = 0;
	/** Leader: when the configuration was committed. */
	committedMs = 0;
	/** True if the committed configuration removes this leader. It informs all members, hands over and steps down. */
	isResigning = false;
	/** The resigning leader has started to hand over leadership. */
	handsOver = false;
	/** Leader: true while the draft waits for responses before it is appended (see `isRaise` and `votersRound`). */
	isWaiting = false;
	/** The draft raises the cluster level: every member must report that it speaks the new level (data/levels.ts). */
	isRaise = false;
	/**
	 * The draft changes the set of voters: a majority of the new voters must answer this round or a later one
	 * (rules/reachable.ts). 0 if it does not.
	 */
	votersRound = 0;
	/** When the leader opened `votersRound`. */
	askedMs = 0;
	readonly encoding: ConfigurationEncoding;
	/** A configuration that is being built or has just been decoded, with members in ascending order from slot 0 on. */
	readonly draft: Configuration;
	/** The buffer into which the draft is encoded. */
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

// Pure questions about two configurations, and the joint configuration between them (Raft §6).

/** @returns how many nodes vote in exactly one of the two configurations */
export function differences(current: Configuration, next: Configuration): number {
	let count = 0;
	for (let slot = 0; slot < current.count; slot++) {
		if (!isVoting(current.roles[slot])) continue;
		const row = next.slotOfIncarnation(current.ids[slot], current.incarnations[slot]);
		if (row === NOBODY || !isVoting(next.roles[row])) count++;
	}
	for (let row = 0; row < next.count; row++) {
		if (!isVoting(next.roles[row])) continue;
		const slot = current.slotOfIncarnation(next.ids[row], next.incarnations[row]);
		if (slot === NOBODY || !isVoting(current.roles[slot])) count++;
	}
	return count;
}

/**
 * True if a new or moved member takes the address of another node. Two incarnations of one node may share an
 * address, because they are one board. Members that shared an address before may keep it.
 */
export function takesAddress(configuration: Configuration, slot: number, next: Configuration, row: number): boolean {
	const address = next.addresses[row];
	const port = next.ports[row];
	// The node's address is unknown.
	if (address === 0) return false;
	const stays = slot !== NOBODY && configuration.addresses[slot] === address && configuration.ports[slot] === port;
	if (stays) return false;
	for (let other = 0; other < next.count; other++) {
		if (next.ids[other] === next.ids[row] || next.addresses[other] !== address) continue;
		if (next.ports[other] === port) return true;
	}
	return false;
}

/** Drafts a configuration that is not joint, from the members of `next` and their new roles. */
export function draftSimple(draft: Configuration, next: Configuration): void {
	draft.clear();
	for (let slot = next.slotAfter(NOBODY); slot !== NOBODY; slot = next.slotAfter(slot)) {
		const { ids, incarnations, roles, addresses, ports, priorities } = next;
		if (roles[slot] === ROLE_NONE) continue;
		draft.add(ids[slot], incarnations[slot], roles[slot], addresses[slot], ports[slot], ROLE_NONE, priorities[slot]);
	}
	draft.copyNumbers(next);
}

/** Drafts the joint configuration: the members of both, each with its role in either. */
export function draftJoint(draft: Configuration, current: Configuration, next: Configuration): void {
	draft.clear();
	let old = current.slotAfter(NOBODY);
	let row = next.slotAfter(NOBODY);
	while (old !== NOBODY || row !== NOBODY) {
		const oldIdentity = old === NOBODY ? Infinity : current.identityOf(old);
		const newIdentity = row === NOBODY ? Infinity : next.identityOf(row);
		const isOld = oldIdentity <= newIdentity;
		const isNew = newIdentity <= oldIdentity;
		const from = isNew ? next : current;
		const slot = isNew ? row : old;
		draft.add(
			from.ids[slot],
			from.incarnations[slot],
			isNew ? next.roles[row] : ROLE_NONE,
			from.addresses[slot],
			from.ports[slot],
			isOld ? current.roles[old] : ROLE_NONE,
			from.priorities[slot],
		);
		if (isOld) old = current.slotAfter(old);
		if (isNew) row = next.slotAfter(row);
	}
	draft.copyNumbers(next);
}
