/**
 * Replies to a session's commands before its last one, as long as the client may ask for them again (Raft thesis §6.3;
 * decision 27). Few sessions write so fast at the same time, so all share a few windows.
 */
import { WINDOW } from "../command";
import type { Limits } from "../limits";
import { Session } from "./session";

/** A snapshot's room for so many sessions holds one window too (core/journal/medium/layout.ts). */
const SESSIONS_PER_WINDOW = 20;
/** A window is protected so many times as long as a session: without one, another session is only slower. */
const PROTECTIONS = 32;
/** The session itself keeps the last reply. */
export const KEPT_MAX = WINDOW - 1;
/** Of a kept reply: the checksum of its command, and its five numbers. */
const COLUMNS = 6;

/** @returns how many sessions can have a window at the same time */
export function windowCount(limits: Limits): number {
	return Math.max(1, Math.floor(limits.sessions / SESSIONS_PER_WINDOW));
}

export class Windows {
	/** By window: the session that had it last. It still has it while `kept` is above 0. */
	private readonly owners: (Session | null)[] = [];
	/** By window a ring of replies, by sequence number. */
	private readonly rows: Float64Array;
	private readonly protection: number;
	/** A session as it was after an earlier command. Only its id, sequence, request and reply count. */
	readonly earlier = new Session();

	constructor(limits: Limits) {
		for (let window = 0; window < windowCount(limits); window++) this.owners.push(null);
		this.rows = new Float64Array(this.owners.length * KEPT_MAX * COLUMNS);
		this.protection = PROTECTIONS * limits.sessionProtection;
	}

	/**
	 * Keeps a reply in the window of a session. The caller then sets `kept`.
	 * @param from the session itself, or `earlier`
	 * @param index of the entry that is applied
	 * @returns false if the session has no window and can get none
	 */
	keep(session: Session, from: Session, index: number): boolean {
		const { owners, rows } = this;
		let window = owners[0] === session ? 0 : owners.indexOf(session);
		if (window < 0) window = this.take(session, index);
		if (window < 0) return false;
		const at = (window * KEPT_MAX + (from.sequence % KEPT_MAX)) * COLUMNS;
		rows[at] = from.request;
		rows[at + 1] = from.reason;
		rows[at + 2] = from.revision;
		rows[at + 3] = from.createRevision;
		rows[at + 4] = from.modRevision;
		rows[at + 5] = from.version;
		return true;
	}

	/** Gives a session a free window, or else the one that is idle longest, unless it is protected. @returns it, or -1 */
	private take(session: Session, index: number): number {
		const { owners } = this;
		let found = -1;
		let oldest = index - this.protection;
		for (let window = 0; window < owners.length; window++) {
			const owner = owners[window];
			const lastIndex = owner === null || owner.kept === 0 ? -Infinity : owner.lastIndex;
			if (lastIndex >= oldest) continue;
			found = window;
			oldest = lastIndex;
		}
		if (found < 0) return -1;
		const owner = owners[found];
		if (owner !== null) owner.kept = 0;
		owners[found] = session;
		return found;
	}

	/** @param age 0 to `kept` @returns the session as it was so many commands ago, valid until the next call */
	recall(session: Session, age: number): Session {
		if (age === 0) return session;
		const { earlier, rows } = this;
		const { reply } = earlier;
		earlier.id = session.id;
		earlier.lastIndex = 0;
		earlier.sequence = session.sequence - age;
		const at = (this.owners.indexOf(session) * KEPT_MAX + (earlier.sequence % KEPT_MAX)) * COLUMNS;
		earlier.request = rows[at];
		reply.reason = rows[at + 1];
		reply.revision = rows[at + 2];
		reply.createRevision = rows[at + 3];
		reply.modRevision = rows[at + 4];
		reply.version = rows[at + 5];
		return earlier;
	}
}
