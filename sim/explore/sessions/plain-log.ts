/** Takes the place of Raft for `Requests`: a log whose entries the search commits or drops. The other scopes check Raft. */

import type { Limits } from "../../../core/limits.ts";
import { NO_CALL } from "../../../core/raft/data/proposals.ts";
import { FOLLOWER } from "../../../core/raft/data/role.ts";
import { DONE } from "../../../core/reasons.ts";

export interface Entry {
	readonly type: number;
	readonly bytes: Uint8Array;
	readonly call: number;
}

export class PlainLog {
	role: number = FOLLOWER;
	leader = 0;
	term = 1;
	termStartIndex = 0;
	appliedIndex = 0;
	uncommitted: readonly Entry[] = [];
	/** The call that waits for a quorum to confirm the leader. */
	reading: number = NO_CALL;
	readonly answeredTerm = 1;
	readonly nowMs = 0;
	readonly proposals = { count: 0, limit: 1, lastAdmitted: Infinity };
	readonly refusal = Object.freeze({ reason: DONE });
	readonly slots = Object.freeze({ ids: [1, 2] });
	readonly configuration = Object.freeze({ electionMsMax: 0 });
	readonly limits: Limits;

	constructor(limits: Limits) {
		this.limits = limits;
	}

	get commitIndex(): number {
		return this.appliedIndex;
	}

	get log(): { lastIndex: number } {
		return { lastIndex: this.appliedIndex + this.uncommitted.length };
	}

	propose(type: number, bytes: Uint8Array, offset = 0, length = bytes.length, call: number = NO_CALL): number {
		this.uncommitted = [...this.uncommitted, { type, bytes: bytes.slice(offset, offset + length), call }];
		return DONE;
	}

	read(call: number): number {
		this.reading = call;
		return DONE;
	}

	stayAwakeFor(): void {}
}
