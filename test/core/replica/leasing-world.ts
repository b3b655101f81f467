/** A simulated world of whole replicas in which one session grants leases and attaches keys to them. */
import assert from "node:assert/strict";
import { type Command, GRANT, PUT_LEASED, REGISTER, REVOKE } from "../../../core/command.ts";
import type { World } from "../../../sim/world/world.ts";
import { encode } from "../store/machine.ts";
import { leaderOf } from "./asked-world.ts";

/** Commands through the leader's own door, so that a test knows the millisecond at which each was applied. */
export class Grants {
	readonly #world: World;
	#session = 0;
	#sequence = 0;

	constructor(world: World) {
		this.#world = world;
		this.#session = this.#apply(encode({ operation: REGISTER, nonceHigh: 1, nonceLow: 1 }));
	}

	/** @returns the id of the new lease */
	grant(seconds: number): number {
		return this.#write({ operation: GRANT, number: seconds });
	}

	revoke(lease: number): void {
		this.#write({ operation: REVOKE, number: lease });
	}

	attach(lease: number, key: string, value = "value"): void {
		this.#write({ operation: PUT_LEASED, number: lease }, key, value);
	}

	#write(fields: Partial<Command>, key = "", value = ""): number {
		return this.#apply(encode({ ...fields, session: this.#session, sequence: ++this.#sequence }, key, value));
	}

	/** @returns the log index of the command, once the leader has applied it */
	#apply(bytes: Uint8Array): number {
		const w = this.#world;
		const leader = leaderOf(w);
		const { replica } = leader;
		assert.ok(replica?.member);
		const { raft } = replica.member;
		assert.ok(replica.propose(bytes, 0, bytes.length) > 0);
		const index = raft.log.lastIndex;
		w.wake(leader, 0);
		assert.ok(w.runUntil(() => raft.appliedIndex >= index, w.nowMs + 5000));
		return index;
	}
}
