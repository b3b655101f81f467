/** One session of a client, and its row in a snapshot. */
import { assert } from "../assert.ts";
import { OWNER_UNIT } from "../opening.ts";
import { Reply } from "../reply.ts";

/** From this sequence number on, a session belongs to a client that keeps working, not to one that writes once. */
export const ESTABLISHED = 2;
/**
 * A leader takes a session for idle after so long without a command. By then its client has retried a request whose
 * answer was lost.
 */
export const IDLE_MS = 500;
/** The id of a free session. */
export const FREE = -1;

/**
 * A client session. It inherits the fields of its last reply instead of pointing to a Reply object, which saves a board
 * two XS heap slots for each session.
 */
export class Session extends Reply {
	/** Log index of the registration, or FREE. */
	id = FREE;
	/** The high 32 bits of the nonce, plus the session's owner times OWNER_UNIT (core/opening.ts). */
	nonceHigh = 0;
	nonceLow = 0;
	/** Number of the last command, 0 before the first. Clients count from 1. */
	sequence = 0;
	/** CRC-32C of the last command. It detects a client that reuses a sequence number for a different command. */
	request = 0;
	/** Log index of the last entry that used the session. */
	lastIndex = 0;
	/** How many replies before the last one are kept in a window (windows.ts). */
	kept = 0;
	/** Only in the sessions of a state machine of one's own (core/replica/calls/command-filter.ts). */
	declare usedMs: number;

	/** Reply to the last command. */
	get reply(): Reply {
		return this;
	}

	/** True for a session that was opened in a cluster with a cluster key, from cluster level 3 on. */
	get hasOwner(): boolean {
		return this.nonceHigh >= OWNER_UNIT;
	}

	/** @returns the session's rank for eviction: 0 if it never wrote, 1 if it wrote once, 2 if more often */
	standing(): number {
		return Math.min(this.sequence, ESTABLISHED);
	}
}

/** Number of integers in a session's row. */
export const ROW_INTEGERS = 11;
/** Bytes of a session's row as 64-bit floats. */
export const ROW_BYTES = ROW_INTEGERS * 8;

/** Writes a session as the row of integers that a snapshot holds. */
export function writeRow(row: DataView, session: Session): void {
	const reply = session.reply;
	row.setFloat64(0, session.id, true);
	row.setFloat64(8, session.nonceHigh, true);
	row.setFloat64(16, session.nonceLow, true);
	row.setFloat64(24, session.sequence, true);
	row.setFloat64(32, session.request, true);
	row.setFloat64(40, session.lastIndex, true);
	row.setFloat64(48, reply.reason, true);
	row.setFloat64(56, reply.revision, true);
	row.setFloat64(64, reply.createRevision, true);
	row.setFloat64(72, reply.modRevision, true);
	row.setFloat64(80, reply.version, true);
}

/** Fills an open session from a row. The session has its id already. */
export function readRow(row: DataView, session: Session): void {
	const reply = session.reply;
	assert(session.id === row.getFloat64(0, true), "a row of another session");
	session.nonceHigh = row.getFloat64(8, true);
	session.nonceLow = row.getFloat64(16, true);
	session.sequence = row.getFloat64(24, true);
	session.request = row.getFloat64(32, true);
	session.lastIndex = row.getFloat64(40, true);
	reply.reason = row.getFloat64(48, true);
	reply.revision = row.getFloat64(56, true);
	reply.createRevision = row.getFloat64(64, true);
	reply.modRevision = row.getFloat64(72, true);
	reply.version = row.getFloat64(80, true);
}
