/** One session of a client, and its row in a snapshot. */
import { assert } from "../assert";
import { OWNER_UNIT } from "../opening";
import { Reply } from "../reply";

/** From this sequence number on, a session belongs to a client that keeps working, not to one that writes once. */
export const ESTABLISHED = 2;
/** The id of a free session. */
export const FREE = -1;

/** It has the fields of its last reply itself: an object less saves a board two slots a session. */
export class Session extends Reply {
	/** Log index of the registration, or FREE. */
	id = FREE;
	/** The high half of the nonce, and above it the owner (core/opening.ts). */
	nonceHigh = 0;
	nonceLow = 0;
	/** Number of the last command, 0 before the first. Clients count from 1. */
	sequence = 0;
	/** CRC-32C of the last command. The same number with other bytes is a client's mistake. */
	request = 0;
	/** Log index of the last entry that used the session. */
	lastIndex = 0;
	/** Replies to the commands before the last one that a window keeps (windows.ts). */
	kept = 0;

	/** Reply to the last command. */
	get reply(): Reply {
		return this;
	}

	/** True for a session that was opened in a cluster with a key, from level 3 on. */
	get hasOwner(): boolean {
		return this.nonceHigh >= OWNER_UNIT;
	}

	/** @returns the session's rank for eviction: 0 if it never wrote, 1 if it wrote once, 2 if more often */
	standing(): number {
		return Math.min(this.sequence, ESTABLISHED);
	}
}

/** Integers of a session's row, and its length in bytes as 64-bit floats. */
export const ROW_INTEGERS = 11;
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
