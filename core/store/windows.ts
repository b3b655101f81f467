/**
 * Keeps the replies to a session's earlier commands for as long as the client may ask for them again (Raft thesis §6.3;
 * docs/internals/design.md#a-window-of-writes). A client that has several commands in flight needs a window, which is a
 * ring of such replies. Few sessions write that fast at the same time, so all sessions share a small pool of windows.
 */
import { WINDOW } from "../command.ts";
import type { Limits } from "../limits.ts";
import { Session } from "./session.ts";

/** The room that a snapshot reserves for this many sessions also holds one window (core/journal/medium/layout.ts). */
const SESSIONS_PER_WINDOW = 20;
/** A window is protected this many times as long as a session, because a session that gets no window is only slower. */
const PROTECTIONS = 32;
/** The most replies in a window. The session itself keeps the last reply. */
export const KEPT_MAX = WINDOW - 1;
/** Columns of a kept reply: the checksum of its command, and the reply's five numbers. */
const COLUMNS = 6;

/** @returns how many sessions can have a window at the same time */
export function windowCount(limits: Limits): number {
	return Math.max(1, Math.floor(limits.sessions / SESSIONS_PER_WINDOW));
}

export class Windows {
	/** By window: the session that used it last. That session still owns the window while its `kept` is above 0. */
	private readonly owners: (Session | null)[] = [];
	/** By window: a ring of replies, indexed by sequence number. */
	private readonly rows: Float64Array;
	private readonly protection: number;
	/** A scratch session that shows an earlier command. Only its id, sequence, request and reply are meaningful. */
	readonly earlier = new Session();

	constructor(limits: Limits) {
		for (let window = 0; window < windowCount(limits); window++) this.owners.push(null);
		this.rows = new Float64Array(this.owners.length * KEPT_MAX * COLUMNS);
		this.protection = PROTECTIONS * limits.sessionProtection;
	}

	/**
	 * Keeps a reply in the window of a session. The caller then sets `kept`.
	 * @param from the session itself, or `earlier`
	 * @param index log index of the entry that is being applied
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

	/**
	 * Gives a session a free window, or else the window that has been idle longest, unless that window is protected.
	 * @returns the window, or -1
	 */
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

	/**
	 * Looks up a session's state as it was `age` commands ago.
	 * @param age 0 to `kept`
	 * @returns that state, valid until the next call
	 */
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
