/**
 * The client's part of exactly-once writes (Raft thesis §6.3). Every write carries the session and a
 * sequence number. Each retry carries the same ones, so the store applies the write once.
 */

const SEQUENCE_MAX = 0xffffffff;

export class Session {
	/** Log index of the registration, 0 if there is no session. */
	id = 0;
	/** Sequence number of the last write in the open session; 0 before the first. */
	sequence = 0;
	/**
	 * Low half of the nonce under which the session is registered. If the answer to a registration is
	 * lost, the client repeats it with the same nonce and gets the same session. The next session needs another nonce.
	 */
	nonceLow: number;

	constructor(nonceLow: number) {
		this.nonceLow = nonceLow;
	}

	opened(id: number): void {
		this.id = id;
	}

	/** The session was closed, has expired or is abandoned. The next write registers a new one. */
	gone(): void {
		this.id = 0;
		this.sequence = 0;
		this.nonceLow = (this.nonceLow + 1) % 0x100000000;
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
