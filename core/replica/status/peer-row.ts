/** What a leader knows of each member, in the rows of core/wire/status.ts. Other nodes only know ids and roles. */

import { NO_ROOM, writeIntegers } from "../../bytes.ts";
import { LEADER } from "../../raft/data/role.ts";
import type { Raft } from "../../raft/raft.ts";
import { OTHER_KEY, STATE_DIFFERS } from "../../reasons.ts";
import type { SealedNetwork } from "../../secure/network.ts";
import { ClientMessage } from "../../wire/client-messages.ts";
import {
	PEER_BYTES,
	PEER_COLUMNS,
	PEER_DIFFERENCE,
	PEER_ID,
	PEER_INCARNATION,
	PEER_LEVEL,
	PEER_MATCH,
	PEER_NEXT,
	PEER_ROLE,
	PEER_SILENT_MS,
	PEER_STATE,
	PEER_STATE_UNKNOWN,
	PEER_UNANSWERED,
	STATUS_AGE_UNKNOWN,
} from "../../wire/status.ts";

export class PeerRow {
	/** The row that `fill` wrote last, in PEER_COLUMNS. */
	readonly fields: Float64Array;
	private readonly row: DataView;

	/** @param scratch a message whose row this class may overwrite */
	constructor(scratch = new ClientMessage()) {
		this.fields = scratch.fields;
		this.row = scratch.row;
	}

	/**
	 * Describes the member at a slot in `fields`.
	 * @returns false if there is none
	 */
	fill(raft: Raft, slot: number): boolean {
		const { configuration, progress } = raft;
		if (configuration.ids[slot] === 0) return false;
		const row = this.fields;
		const isPeer = raft.role === LEADER && slot !== raft.self;
		row[PEER_ID] = configuration.ids[slot];
		row[PEER_INCARNATION] = configuration.incarnations[slot];
		row[PEER_ROLE] = configuration.roles[slot];
		row[PEER_STATE] = isPeer ? progress.state[slot] : PEER_STATE_UNKNOWN;
		row[PEER_MATCH] = isPeer ? progress.match[slot] : 0;
		row[PEER_NEXT] = isPeer ? progress.next[slot] : 0;
		row[PEER_SILENT_MS] = isPeer ? Math.floor(raft.nowMs - progress.contactMs[slot]) : STATUS_AGE_UNKNOWN;
		row[PEER_LEVEL] = levelOf(raft, slot);
		row[PEER_BYTES] = isPeer ? progress.paths.bytes[slot] : 0;
		row[PEER_UNANSWERED] = isPeer ? progress.paths.unanswered[slot] : 0;
		const { refusal } = raft;
		const ofState = (refusal.otherStates & (1 << slot)) === 0 ? 0 : STATE_DIFFERS;
		row[PEER_DIFFERENCE] = refusal.differenceOf(configuration.ids[slot]) || ofState;
		return true;
	}

	/**
	 * Writes the rows of all members as CBOR integers.
	 * @returns the offset after them, or NO_ROOM
	 */
	write(raft: Raft, sealed: SealedNetwork | null, target: Uint8Array, limit: number): number {
		const { fields, row } = this;
		let at = 0;
		for (let slot = 0; slot < raft.configuration.count && at !== NO_ROOM; slot++) {
			if (!this.fill(raft, slot)) continue;
			if (sealed?.hasOtherKey(fields[PEER_ID], fields[PEER_INCARNATION])) fields[PEER_DIFFERENCE] = OTHER_KEY;
			at = writeIntegers(target, at, limit, row, 0, PEER_COLUMNS);
		}
		return at;
	}
}

/** @returns the highest cluster level that a member is known to support; 0 if that is not known */
function levelOf(raft: Raft, slot: number): number {
	if (slot === raft.self) return raft.build.highest;
	return raft.role === LEADER ? raft.levels.highestOf(slot) : 0;
}
