/** Replaces the nonce of a question that was answered. No datagram has this nonce. */
const ANSWERED = -1;

/** A ring of the latest HELLO questions that this node has sent: to which endpoint, with which nonce, and when. */
export class Questions {
	/** All endpoints, then all nonces, then all times in milliseconds. One array takes less memory than three. */
	private readonly rows: Float64Array;
	private next = 0;

	constructor(count: number) {
		this.rows = new Float64Array(3 * count);
	}

	note(endpoint: number, nonce: number, nowMs: number): void {
		const { next, rows } = this;
		const count = rows.length / 3;
		this.next = (next + 1) % count;
		rows[next] = endpoint;
		rows[count + next] = nonce;
		rows[2 * count + next] = nowMs;
	}

	/** @returns how often the node has asked at that endpoint since `timeMs` */
	countSince(endpoint: number, timeMs: number): number {
		const { rows } = this;
		const count = rows.length / 3;
		let asked = 0;
		for (let i = 0; i < count; i++) if (rows[i] === endpoint && rows[2 * count + i] >= timeMs) asked++;
		return asked;
	}

	/** @returns when the node sent the unanswered question with that nonce; Infinity if there is none */
	askedMs(nonce: number): number {
		const { rows } = this;
		const count = rows.length / 3;
		for (let i = 0; i < count; i++) if (rows[count + i] === nonce) return rows[2 * count + i];
		return Infinity;
	}

	/**
	 * Marks a question as answered.
	 * @returns false if no question went to that endpoint with that nonce, or if it was already answered
	 */
	takeAnswer(endpoint: number, nonce: number): boolean {
		const { rows } = this;
		const count = rows.length / 3;
		for (let question = 0; question < count; question++) {
			if (rows[question] !== endpoint || rows[count + question] !== nonce) continue;
			rows[count + question] = ANSWERED;
			return true;
		}
		return false;
	}
}
