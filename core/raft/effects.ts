/**
 * The loop that carries out a node's effects: the sends, writes and applies that consensus asks for. Boards, hosts, the
 * simulator, the explorer and the scenarios all run it:
 *
 *   sends that need not wait → the write → sends that waited for it → apply → completions of calls
 *
 * So a leader's appends travel while its own flash is being written.
 */
import { FOLLOWER } from "./data/role.ts";
import type { Raft } from "./raft.ts";
import { sendAppends } from "./rules/replicate.ts";

/** What a platform does with effects. */
export interface Driver {
	/** Sends each message that `Raft.takeSend` gives. */
	readonly sender: { send(): void };
	/**
	 * Takes the pending write with `Raft.takeWrite`, stores it, and reports it with `Raft.persisted`.
	 * @returns false if the write is not durable yet; `Raft.persisted` is then called later
	 */
	readonly writer: { write(): boolean };
	/**
	 * Applies entries up to `Raft.applicableIndex`.
	 * @returns true if something was applied
	 */
	readonly applier: { apply(): boolean };
	/**
	 * Refreshes the caller's map from nodes to peer slots. Called when `slots.changed` is true; calls `Raft.slotsSeen`.
	 */
	refreshSlots(): void;
	/** Takes the completions of calls that `Raft.takeCompletion` gives. */
	takeCompletions(): void;
}

/**
 * Carries out effects until none is left. Call it after each turn of inputs.
 * @returns true if something was written or applied
 */
export function moveEffects(raft: Raft, driver: Driver): boolean {
	const { completions, log, outbox, persistence, slots } = raft;
	let worked = false;
	let wrote = true;
	// Check for each kind of work before calling the driver, because most turns have little to do and calls are slow.
	while (wrote) {
		if (slots.changed) driver.refreshSlots();
		if (raft.appendsDue) sendAppends(raft);
		// A follower's only message usually waits for the write below.
		const mayLeave = outbox.count === 1 ? outbox.after[outbox.head] <= persistence.durableSequence : outbox.count > 1;
		if (mayLeave) driver.sender.send();
		wrote = (persistence.isDirty || persistence.writtenIndex !== log.lastIndex) && driver.writer.write();
		// The leader is waiting for the acknowledgement, so a follower sends it before it applies entries. The exception is
		// a follower whose own callers are waiting for those entries.
		if (wrote && raft.role === FOLLOWER && !slots.changed)
			if (raft.followerReads.count + raft.proposals.count + completions.count === 0) driver.sender.send();
		// An entry that is now durable may be committed. Applying sends nothing, so it needs no further pass.
		if ((raft.appliedIndex < raft.commitIndex && driver.applier.apply()) || wrote) worked = true;
		if (completions.count > 0) driver.takeCompletions();
	}
	return worked;
}
