/** How the effects of one node leave its Raft in a test's cluster. */
import assert from "node:assert/strict";
import { NO_SEND } from "../../../core/raft/data/outbox";
import type { Driver } from "../../../core/raft/effects";
import type { Invariants } from "./invariants";
import type { Member } from "./member";

/** What the cluster does with the effects of a member. */
interface Effects {
	readonly invariants: Invariants;
	/** Sends the message in a slot of the member's outbox. */
	send(member: Member, outboxSlot: number): void;
	/** @returns true if the write is durable now */
	write(member: Member): boolean;
	apply(member: Member, index: number): void;
	answer(member: Member, call: number, reason: number, index: number): void;
}

/** Moves the effects of one member: to the test's network, to its disk, and to its state machine. */
export class MemberDriver implements Driver {
	readonly sender = this;
	readonly writer = this;
	readonly applier = this;
	private readonly cluster: Effects;
	private readonly member: Member;
	private turns = 0;

	constructor(cluster: Effects, member: Member) {
		this.cluster = cluster;
		this.member = member;
	}

	send(): void {
		const { outbox, persistence } = this.member.raft;
		assert.ok(++this.turns < 1000, "effects never end");
		while (outbox.count > 0) {
			const slot = outbox.take(persistence.durableSequence);
			if (slot === NO_SEND) return;
			this.cluster.send(this.member, slot);
		}
	}

	write(): boolean {
		return this.cluster.write(this.member);
	}

	apply(): boolean {
		const { raft } = this.member;
		if (this.member.holdApplying) return false;
		const first = raft.appliedIndex + 1;
		while (raft.appliedIndex < raft.applicableIndex()) this.cluster.apply(this.member, raft.appliedIndex + 1);
		return first <= raft.appliedIndex;
	}

	/** The test looks at the slots whenever it sends. */
	refreshSlots(): void {
		this.member.raft.slots.changed = false;
	}

	takeCompletions(): void {
		const { raft } = this.member;
		// A change completes when it is committed, which may be before anything is applied.
		this.cluster.invariants.check(this.member);
		while (raft.takeCompletion())
			this.cluster.answer(this.member, raft.completions.call, raft.completions.reason, raft.completions.index);
	}
}
