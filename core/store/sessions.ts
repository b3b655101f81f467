/**
 * The table of client sessions. A command that arrives again gets the same answer and is applied only once (Raft thesis
 * §6.3; pitfalls 71, 72). Every decision here depends only on the log, never on a clock.
 *
 * The table is bounded. When it is full, a registration may evict a session, by this rule:
 *
 * - A session is protected if its last entry is at most `sessionProtection` entries back.
 * - Among the sessions that wrote at most once, an unprotected one is evicted: first one that never wrote, then the
 *   one whose last entry is the oldest.
 * - A session that wrote more than once is evicted only if the table holds no other kind, protected
 *   or not. Again it is the unprotected one whose last entry is the oldest.
 * - Otherwise the registration is refused with SESSION_LIMIT.
 *
 * The reason for this rule is that a command-line client registers, writes once and closes its session. If the client
 * dies half-way, or if a repeated registration arrives after the close, a session is left over that wrote once or
 * never. Such sessions evict one another, however many there are. They never evict the session of a board that wrote
 * yesterday and has been idle since.
 *
 * From cluster level 3 on, a command can open its own session with a prefix called an opening (core/opening.ts). If the
 * table is full, an opening evicts the session that `spare` returns, and is never refused for lack of room. Protection
 * that is counted in entries never expires while the log is idle, so the leader decides by its clock, before it appends
 * the opening, whether that session may be evicted (core/replica/kv/registrations.ts).
 */
import { assert } from "../assert.ts";
import { hash } from "../bytes.ts";
import { OPERATIONS_LEVEL } from "../level.ts";
import type { Limits } from "../limits.ts";
import { BAD_REQUEST, SEQUENCE_STALE } from "../reasons.ts";
import type { Reply } from "../reply.ts";
import { ESTABLISHED, FREE, ROW_BYTES, readRow, Session, writeRow } from "./session.ts";
import { Windows } from "./windows.ts";

/** Number of lines in the direct-mapped cache of sessions. */
export const LINES = 16;
/** `spare` may pick a session that wrote more than once only while less than 1/4 of the sessions wrote at most once. */
const NEWCOMERS_SHARE = 4;

export class Sessions {
	/** A cache to check before calling `find`, indexed by session id modulo LINES. The caller must compare the id. */
	readonly lines: Session[] = [];
	/** Number of open sessions. */
	count = 0;
	/** Number of sessions opened since boot. It is not replicated state. */
	opened = 0;
	/** The highest `lastIndex` of all sessions that have ended, from cluster level 3 on; 0 for none. */
	forgottenIndex = 0;
	/** True from cluster level 3 on, where a write can open its own session. */
	hasOpenings = false;
	/** The first `count` sessions are open, in ascending order of their ids. The rest are free. */
	readonly table: Session[] = [];
	private readonly windows: Windows;
	private readonly protection: number;
	private readonly row = new DataView(new ArrayBuffer(ROW_BYTES));
	private readonly rowBytes = new Uint8Array(this.row.buffer);

	constructor(limits: Limits) {
		assert(limits.sessions >= 1, "no room for a session");
		for (let at = 0; at < limits.sessions; at++) this.table.push(new Session());
		for (let line = 0; line < LINES; line++) this.lines.push(this.table[0]);
		this.windows = new Windows(limits);
		this.protection = limits.sessionProtection;
	}

	clear(): void {
		while (this.count > 0) this.removeAt(this.count - 1);
		this.forgottenIndex = 0;
	}

	/** @returns the open session with that id, or undefined; the cache then holds it */
	find(id: number): Session | undefined {
		let low = 0;
		let high = this.count - 1;
		while (low <= high) {
			const middle = Math.floor((low + high) / 2);
			const session = this.table[middle];
			if (session.id === id) {
				this.lines[id % LINES] = session;
				return session;
			}
			if (session.id < id) low = middle + 1;
			else high = middle - 1;
		}
		return undefined;
	}

	/**
	 * Opens a session. If an open session has the same nonce, it returns that session, so a repeated registration opens
	 * only one.
	 * @param index log index of the registration
	 * @returns undefined if the table is full and no session may be evicted
	 */
	register(index: number, nonceHigh: number, nonceLow: number): Session | undefined {
		const known = this.withNonce(nonceHigh, nonceLow);
		if (known !== undefined) {
			// Mark: a registration is repeated
			return known;
		}
		if (this.count === this.table.length) {
			const victim = this.victim(index);
			if (victim < 0) return undefined;
			// Mark: a new session evicts an old one
			this.removeAt(victim);
		}
		return this.begin(index, nonceHigh, nonceLow);
	}

	/**
	 * Finds or opens the session that an opening names (core/opening.ts). Level 7 adds two rules:
	 *
	 * - A session that a late registration has opened again has no history, so it does not vouch for an older command.
	 * - A registration counts as a use of its session. A client whose write got no answer does not know the session's id,
	 *   so it registers before it closes. That entry is above the write's offer. Whether the CLOSE then ends the session
	 *   or finds it evicted, `forgottenIndex` passes the offer, and a late copy cannot open the session again:
	 *
	 *     index   5      (lost)            6          7       8
	 *     entry   put    put, offer 5      register   close   the late put: 5 < forgottenIndex = 6
	 *
	 *   The index of the CLOSE would do less and cost more: it misses the eviction, and voids other clients' offers.
	 * @param since a log index that was committed before the client first sent the command; `index` for a registration
	 * @returns undefined if a session that has ended may have applied the command
	 */
	open(index: number, nonceHigh: number, nonceLow: number, since: number, level: number): Session | undefined {
		const known = this.withNonce(nonceHigh, nonceLow);
		if (known !== undefined && level >= OPERATIONS_LEVEL) {
			if (this.mayHaveForgotten(known, since)) return undefined;
			if (since === index) known.lastIndex = index;
		}
		if (known !== undefined || since < this.forgottenIndex) return known;
		if (this.count === this.table.length) this.close(this.spare());
		return this.begin(index, nonceHigh, nonceLow);
	}

	/**
	 * @param session the open session that a command names, if any. A late registration may have opened it again
	 * @param since as for `open`
	 * @returns true if a session that has ended may have applied the command, and `session` cannot tell
	 */
	mayHaveForgotten(session: Session | undefined, since: number): boolean {
		return since < this.forgottenIndex && (session === undefined || (session.sequence === 0 && since < session.id));
	}

	withNonce(nonceHigh: number, nonceLow: number): Session | undefined {
		const { count, table } = this;
		for (let at = 0; at < count; at++)
			if (table[at].nonceLow === nonceLow && table[at].nonceHigh === nonceHigh) return table[at];
		return undefined;
	}

	/** Opens a session in a table that has room. */
	begin(index: number, nonceHigh: number, nonceLow: number): Session {
		const session = this.append(index);
		this.opened++;
		session.nonceHigh = nonceHigh;
		session.nonceLow = nonceLow;
		session.sequence = 0;
		session.request = 0;
		session.lastIndex = index;
		session.reply.set(0, 0);
		return session;
	}

	/** Takes a free session and gives it an id, which must be above all other ids. The caller fills its other fields. */
	append(id: number): Session {
		assert(this.count < this.table.length, "no free session");
		assert(this.count === 0 || this.table[this.count - 1].id < id, "session ids do not ascend");
		const session = this.table[this.count];
		this.count += 1;
		session.id = id;
		return session;
	}

	/**
	 * Moves the session's last reply into its window. Call it before applying a command that the client sent while
	 * earlier commands were still unanswered.
	 * @param position of the command in the client's window, from 1 on
	 * @returns false if the command must not be applied now: the one before it is missing, or no window is free
	 */
	advance(session: Session, sequence: number, position: number, index: number): boolean {
		if (sequence !== session.sequence + 1 || !this.windows.keep(session, session, index)) {
			// Mark: a command of a window must wait for those before it
			return false;
		}
		session.kept = session.kept < position ? session.kept + 1 : position;
		return true;
	}

	/**
	 * Answers a command whose sequence number was already used. The stored reply is returned only if it is still kept and
	 * the request is the same.
	 * @param refusal is returned otherwise, with the reason
	 */
	repeat(session: Session, sequence: number, request: number, refusal: Reply): Reply {
		if (sequence < session.sequence - session.kept) {
			// Mark: a command arrives after later ones of its session
			refusal.reason = SEQUENCE_STALE;
			return refusal;
		}
		// Mark: a repeated command gets the stored answer
		const then = this.windows.recall(session, session.sequence - sequence);
		refusal.reason = BAD_REQUEST;
		return sequence > 0 && request === then.request ? then.reply : refusal;
	}

	/**
	 * Number of session rows in a snapshot: one for `forgottenIndex` unless it is 0, and one for each session, followed
	 * by one for each reply that the session's window keeps.
	 */
	get rows(): number {
		let rows = this.forgottenIndex > 0 ? this.count + 1 : this.count;
		for (let at = 0; at < this.count; at++) rows += this.table[at].kept;
		return rows;
	}

	/** @returns the content of the snapshot row with this number, valid until the next call */
	ofRow(row: number): Session {
		let at = 0;
		let age = this.forgottenIndex > 0 ? row - 1 : row;
		if (age < 0) return this.forgotten();
		while (age > this.table[at].kept) age -= this.table[at++].kept + 1;
		return this.windows.recall(this.table[at], age);
	}

	/** @returns `forgottenIndex` as the last index of a session with id 0, valid until the next call */
	private forgotten(): Session {
		const { earlier } = this.windows;
		earlier.id = earlier.sequence = earlier.request = 0;
		earlier.lastIndex = this.forgottenIndex;
		earlier.reply.set(0, 0);
		return earlier;
	}

	/** Restores a kept reply of the last session from its row in a snapshot. The snapshot must have been verified. */
	restoreReply(row: DataView): void {
		const session = this.table[this.count - 1];
		const { earlier } = this.windows;
		earlier.id = session.id;
		readRow(row, earlier);
		assert(this.windows.keep(session, earlier, 0), "a snapshot has too many windows");
		session.kept++;
	}

	close(session: Session): void {
		let at = 0;
		while (this.table[at] !== session) at++;
		this.removeAt(at);
	}

	/** @returns the session that a new session may evict once it is idle; the table must not be empty */
	spare(): Session {
		const { count, table } = this;
		const standing = this.spareStanding();
		let spare = -1;
		let oldest = Infinity;
		for (let at = 0; at < count; at++) {
			if (table[at].lastIndex >= oldest || table[at].standing() > standing) continue;
			spare = at;
			oldest = table[at].lastIndex;
		}
		return table[spare];
	}

	/** @returns how many of the sessions that `spare` may pick have had no command after the log index `idleIndex` */
	spares(idleIndex: number): number {
		const standing = this.spareStanding();
		let spares = 0;
		for (let at = 0; at < this.count; at++)
			if (this.table[at].lastIndex <= idleIndex && this.table[at].standing() <= standing) spares++;
		return spares;
	}

	/** @returns the highest `Session.standing` of the sessions that `spare` may pick */
	private spareStanding(): number {
		const { count, table } = this;
		let missing = count / NEWCOMERS_SHARE;
		for (let at = count - 1; at >= 0 && missing > 0; at--) if (table[at].sequence < ESTABLISHED) missing--;
		return missing > 0 ? ESTABLISHED : ESTABLISHED - 1;
	}

	/** @returns the index in `table` of the session to evict, by the rule at the top of this file; -1 if there is none */
	victim(index: number): number {
		let least = ESTABLISHED;
		for (let at = 0; at < this.count; at++) least = Math.min(least, this.table[at].standing());
		let victim = -1;
		for (let at = 0; at < this.count; at++) {
			const session = this.table[at];
			if (index - session.lastIndex <= this.protection) continue;
			if (least < ESTABLISHED && session.standing() === ESTABLISHED) continue;
			if (victim < 0 || this.goesBefore(session, this.table[victim])) victim = at;
		}
		return victim;
	}

	private goesBefore(a: Session, b: Session): boolean {
		if (a.standing() !== b.standing()) return a.standing() < b.standing();
		return a.lastIndex < b.lastIndex;
	}

	private removeAt(slot: number): void {
		const { table } = this;
		const gone = table[slot];
		if (this.hasOpenings && gone.lastIndex > this.forgottenIndex) this.forgottenIndex = gone.lastIndex;
		const count = --this.count;
		for (let at = slot; at < count; at++) table[at] = table[at + 1];
		table[count] = gone;
		gone.id = FREE;
		gone.kept = 0;
	}

	/**
	 * Hashes the replicated fields of every session, in the order of their ids. It takes some thirty native calls a
	 * session, so it runs on request and not for each entry.
	 * @param seed a hash of 32 bits, which the result includes
	 * @returns a hash of 32 bits
	 */
	hash(seed: number): number {
		let result = (seed + this.forgottenIndex) % 0x100000000;
		for (let at = 0; at < this.count; at++) {
			for (let age = 0; age <= this.table[at].kept; age++) {
				writeRow(this.row, this.windows.recall(this.table[at], age));
				result = hash(result, this.rowBytes, 0, ROW_BYTES);
			}
		}
		return result;
	}
}
