/**
 * The client's part of exactly-once writes (Raft thesis §6.3). Every write carries the session and a
 * sequence number. Each retry carries the same ones, so the store applies the write once.
 */
import { DONE, OUTCOME_UNKNOWN } from "../reasons.ts";

const SEQUENCE_MAX = 0xffffffff;
/**
 * After so long without a write, the session may have been evicted. This is half of the idle time after which the
 * leader may evict a session (core/replica/kv/registrations.ts).
 */
const TRUSTED_MS = 250;

/** No write of this client can still be applied. */
const SETTLED = 0;
/** A write has ended with an unknown outcome, and no later one has succeeded. So a late copy of it may be applied. */
const UNSETTLED = 1;
/** As UNSETTLED, but the client has left that write's session since. */
const LEFT_UNSETTLED = 2;

export class Session {
	/** Log index of the registration, 0 if there is no session. */
	id = 0;
	/** Sequence number of the last write in the open session; 0 before the first. */
	sequence = 0;
	/**
	 * Low half of the nonce under which the session is registered. If the answer to a registration is
	 * lost, the client repeats it with the same nonce and gets the same session.
	 */
	nonceLow: number;
	/**
	 * While a write also opens the session (core/opening.ts): the log index that the leader offered for that. Otherwise
	 * 0.
	 */
	offer = 0;
	/** SETTLED, UNSETTLED or LEFT_UNSETTLED. */
	private writes = SETTLED;
	/** When the last write ended; Infinity if the cluster does not let a write open its session. */
	private usedMs = Infinity;

	constructor(nonceLow: number) {
		this.nonceLow = nonceLow;
	}

	/**
	 * Records the session that the cluster has opened.
	 * @param takesOpenings true if a write can open its own session, which needs cluster level 3
	 */
	opened(id: number, takesOpenings = false): void {
		this.id = id;
		this.usedMs = takesOpenings ? 0 : Infinity;
	}

	/** Notes that a write has ended, or a registration. */
	used(nowMs: number): void {
		this.offer = 0;
		if (this.usedMs !== Infinity) this.usedMs = nowMs;
	}

	/** Notes how the write with this sequence number has ended. */
	ended(sequence: number, reason: number): void {
		if (reason === DONE && sequence === this.sequence) this.writes = SETTLED;
		else if (reason === OUTCOME_UNKNOWN && this.sequence > 0) this.writes = UNSETTLED;
	}

	/**
	 * Forgets the id of a session that may have been evicted, because a write in an evicted session ends with an unknown
	 * outcome. The next write finds the session by its nonce, or opens it again. Sequence numbers continue, so late
	 * copies of earlier writes are still rejected.
	 */
	doubt(nowMs: number): void {
		if (nowMs - this.usedMs >= TRUSTED_MS) this.id = 0;
	}

	/**
	 * @returns true if a CLOSE is not worth a log entry, because a session that was used for one write is soon evicted
	 */
	isFleeting(): boolean {
		return this.sequence === 1 && this.writes === SETTLED && this.usedMs !== Infinity;
	}

	/**
	 * Forgets a session that was closed, has expired or is abandoned. The next write registers a new one.
	 *
	 * The store orders only writes with the same nonce. So while a late copy may come, the nonce stays and the sequence
	 * numbers continue. After the next write, the copy then finds either a session with a higher sequence number, or
	 * that a session has ended which was used after the copy's offer (core/store/sessions.ts).
	 */
	gone(): void {
		this.id = 0;
		this.writes = this.writes === SETTLED || this.isSpent() ? SETTLED : LEFT_UNSETTLED;
		if (this.writes !== SETTLED) return;
		this.sequence = 0;
		this.nonceLow = (this.nonceLow + 1) % 0x100000000;
	}

	/**
	 * @returns true if a write with an unknown outcome may have opened the session. Only a CLOSE stops a late copy of it
	 */
	mayBeOpen(): boolean {
		return this.writes === UNSETTLED;
	}

	/** @returns true if there is a session */
	isOpen(): boolean {
		return this.id !== 0;
	}

	/** @returns the number of the next write. It also keeps late copies of earlier writes from being applied. */
	nextSequence(): number {
		this.sequence++;
		return this.sequence;
	}

	/** @returns true if no sequence number is left */
	isSpent(): boolean {
		return this.sequence === SEQUENCE_MAX;
	}
}
