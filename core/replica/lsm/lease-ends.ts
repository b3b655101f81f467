/**
 * Spaces out the entries that end large leases, on a node with its keys on flash. Such an entry (EXPIRE or REVOKE, an
 * "end") has only a few bytes, but applying it may read the whole tree, and a boot has time to replay only one
 * (docs/internals/design.md#the-end-of-a-lease). So a snapshot must come between two of them:
 *
 *   … puts ── snapshot ── END ── snapshot ── END ── snapshot ── puts …
 *
 * The leader keeps these commands in a queue, and proposes the next one when a boot would have time for it. Their callers
 * notice only the delay. Each member takes its own snapshots, so a follower defers such an entry by the same rule.
 */
import { copy } from "../../bytes.ts";
import { CLOSE, ENDING_LEASE, ENDS_LEASE, EXPIRE, has, NUMBER } from "../../command.ts";
import { ENTRY_COMMAND, ENTRY_HEADER_BYTES, entryLength, entryTerm, entryType } from "../../entry.ts";
import { APPEND_COMMIT_INDEX, APPEND_PREVIOUS_INDEX, type Message } from "../../raft/data/messages.ts";
import { LEADER } from "../../raft/data/role.ts";
import { sendsSnapshot } from "../../raft/rules/pace.ts";
import { BUSY, DONE, NOT_LEADER } from "../../reasons.ts";
import { NO_LEASE } from "../../store/leases.ts";
import type { TreeEngine } from "../../store/lsm/engine.ts";
import { TREE_REPLAY_TURNS_MAX, WORK_LEASED_KEY } from "../../work.ts";
import type { LeaseEnds } from "../calls/answers.ts";
import { ORIGIN_LOCAL } from "../calls/calls.ts";
import { ENTRIES_MAX } from "../kv/lease-clock.ts";
import type { Member } from "../member.ts";

/** The longest command that ends a lease or a session, including a prefix that opens a session (core/opening.ts). */
const COMMAND_BYTES_MAX = 40;
/** A lease is small if so many of its size fit the work of one turn. On a board, a small lease has one or two keys. */
const SMALL_LEASES_PER_TURN = 15;
/** An end waits at most so many election timeouts for a snapshot, because leases must end even if none can be taken. */
const SNAPSHOT_TIMEOUTS = 2;

export class TreeLeaseEnds implements LeaseEnds {
	count = 0;
	/** True if an end waits for a snapshot that would not be due otherwise. */
	wantsSnapshot = false;
	/** The queue is a ring of slots. This array holds the command of each slot. */
	private readonly commands: Uint8Array;
	private readonly lengths: Uint8Array;
	private readonly calls: Uint16Array;
	/** By slot: the id of the lease that the command ends, or 0. */
	private readonly ids: Float64Array;
	private head = 0;
	/** The term in which the queued commands were accepted. */
	private term = 0;
	/** How many of them the application on this node has proposed. */
	private localCount = 0;
	/** The log index of the last command that has left the queue in this term. */
	private lastIndex = 0;
	/** When ends stop waiting for the next snapshot; Infinity until one has waited. */
	private waitsUntilMs = Infinity;
	private readonly member: Member;
	private readonly engine: TreeEngine;

	constructor(member: Member, engine: TreeEngine) {
		// A revocation of each lease, and the expiries that the leader has under way.
		const slots = member.raft.limits.leases + ENTRIES_MAX;
		this.member = member;
		this.engine = engine;
		this.commands = new Uint8Array(slots * COMMAND_BYTES_MAX);
		this.lengths = new Uint8Array(slots);
		this.calls = new Uint16Array(slots);
		this.ids = new Float64Array(slots);
	}

	/** Call this when the node has a new snapshot. */
	followSnapshot(): void {
		this.wantsSnapshot = false;
		this.waitsUntilMs = Infinity;
	}

	// At the leader.

	propose(bytes: Uint8Array, offset: number, length: number, call: number): number {
		const { raft, requests, snapshots } = this.member;
		const { proposals } = raft;
		if (raft.role !== LEADER || !proposals.isOpen() || !this.mustQueue(bytes, offset, length))
			return raft.propose(ENTRY_COMMAND, bytes, offset, length, call);
		this.dropIfDeposed();
		if (this.count === this.calls.length) return BUSY;
		const slot = (this.head + this.count++) % this.calls.length;
		copy(this.commands, slot * COMMAND_BYTES_MAX, bytes, offset, length);
		this.lengths[slot] = length;
		this.calls[slot] = call;
		this.ids[slot] = this.leaseEndedBy(bytes, offset, length);
		if (requests.calls.origins[call] === ORIGIN_LOCAL) this.localCount++;
		snapshots.waiting = true;
		return DONE;
	}

	keepLocalOrder(bytes: Uint8Array, offset: number, length: number): number {
		return this.localCount === 0 || this.mustQueue(bytes, offset, length) ? DONE : this.flush();
	}

	holds(id: number): boolean {
		return this.count > 0 && this.ids.indexOf(id) >= 0;
	}

	flush(): number {
		let reason = DONE;
		this.dropIfDeposed();
		while (this.count > 0 && reason === DONE) reason = this.proposeFirst();
		return reason;
	}

	/**
	 * Proposes the first queued command if it may go now. Call this right after a snapshot's step, in the same turn, so
	 * that other writes cannot use up the replay time that the new snapshot has freed.
	 * @returns true if the node needs another turn at once
	 */
	upkeep(): boolean {
		const { raft, snapshots } = this.member;
		if (this.count === 0) return false;
		if (this.dropIfDeposed()) return true;
		// The wait may end by time alone, so each turn must look again.
		snapshots.waiting = true;
		// Wait for the entries of earlier leaders as well, because they may include an end.
		if (raft.appliedIndex < Math.max(this.lastIndex, raft.termStartIndex)) return false;
		const { wantsSnapshot } = this;
		const id = this.ids[this.head];
		if (this.isLarge(id) && this.awaitsSnapshot(id)) return this.wantsSnapshot !== wantsSnapshot;
		return this.proposeFirst() === DONE;
	}

	/**
	 * A CLOSE must not overtake a revocation: the store would refuse to open the revocation's session
	 * (docs/internals/design.md#sessions).
	 */
	private mustQueue(bytes: Uint8Array, offset: number, length: number): boolean {
		if (this.isLarge(this.leaseEndedBy(bytes, offset, length))) return true;
		return (
			this.count > 0 && length <= COMMAND_BYTES_MAX && this.member.store.reader.read(bytes, offset, length) === CLOSE
		);
	}

	/** @returns as `Raft.propose`. A command that is refused stays in the queue */
	private proposeFirst(): number {
		const { raft } = this.member;
		const { head } = this;
		raft.admitNextProposal();
		const reason = raft.propose(
			ENTRY_COMMAND,
			this.commands,
			head * COMMAND_BYTES_MAX,
			this.lengths[head],
			this.calls[head],
		);
		if (reason !== DONE) return reason;
		this.lastIndex = raft.log.lastIndex;
		this.removeFirst();
		return DONE;
	}

	/**
	 * Refuses all queued commands if their term is over. An expiry must never enter the log in a later term, because another
	 * leader may have kept its lease alive meanwhile.
	 * @returns true if the term is over
	 */
	private dropIfDeposed(): boolean {
		const { raft } = this.member;
		if (raft.role === LEADER && raft.term === this.term) return false;
		while (this.count > 0) raft.refuseCall(this.removeFirst(), NOT_LEADER);
		this.term = raft.term;
		this.lastIndex = 0;
		return true;
	}

	/** @returns the call of the removed command */
	private removeFirst(): number {
		const call = this.calls[this.head];
		if (this.member.requests.calls.origins[call] === ORIGIN_LOCAL) this.localCount--;
		this.ids[this.head] = 0;
		this.head = (this.head + 1) % this.calls.length;
		this.count--;
		return call;
	}

	// At a follower.

	/**
	 * Cuts an append short before an end that must wait. The follower waits only for what it can do without further
	 * entries: applying what is committed, and taking a snapshot. It must not wait for an uncommitted entry, because a
	 * new leader commits that entry only together with a later one.
	 */
	screen(message: Message): void {
		const { raft, storage, store } = this.member;
		const { bytes, fields, offset } = message;
		const end = offset + message.length;
		message.isCut = false;
		// A node that waits for a snapshot or a repair from its peers cannot apply, but its log must still count for the quorum.
		if (store.leases.count === 0 || storage.isBlocked || raft.faultyIndex !== Infinity) return;
		let previous = fields[APPEND_PREVIOUS_INDEX];
		for (let at = offset; at + ENTRY_HEADER_BYTES <= end; previous++) {
			const length = entryLength(bytes, at);
			const next = at + ENTRY_HEADER_BYTES + length;
			const isCommand = next <= end && entryType(bytes, at) === ENTRY_COMMAND;
			const id = isCommand ? this.leaseEndedBy(bytes, at + ENTRY_HEADER_BYTES, length) : 0;
			if (this.isLarge(id) && !raft.log.agreesAt(previous + 1, entryTerm(bytes, at))) {
				const isBehind = raft.appliedIndex < Math.min(fields[APPEND_COMMIT_INDEX], previous);
				if (isBehind || this.awaitsSnapshot(id)) {
					message.length = at - offset;
					message.isCut = true;
					return;
				}
			}
			at = next;
		}
	}

	// The rule.

	/** @returns the id of the lease that a command ends, or 0 */
	private leaseEndedBy(bytes: Uint8Array, offset: number, length: number): number {
		if (length > COMMAND_BYTES_MAX) return 0;
		const { reader } = this.member.store;
		const operation = reader.read(bytes, offset, length);
		return has(operation, ENDS_LEASE) ? reader.row[operation === EXPIRE ? ENDING_LEASE : NUMBER] : 0;
	}

	/** @returns the work of ending a lease whose keys are close together; 0 if there is no such lease */
	private workOf(id: number): number {
		const slot = this.member.store.leases.find(id);
		return slot === NO_LEASE ? 0 : WORK_LEASED_KEY * this.engine.keysOfLease(slot);
	}

	/**
	 * Decides whether the end of a lease must be queued. At cluster level 1 a node takes no snapshots to shorten its
	 * boot, so waiting would gain nothing, and no lease counts as large.
	 */
	private isLarge(id: number): boolean {
		const { journal, work } = this.member;
		return id !== 0 && journal.slotsMove && SMALL_LEASES_PER_TURN * this.workOf(id) > work.perTurn;
	}

	/**
	 * Requests a snapshot if a boot would have no time to replay the end of this lease.
	 * @returns true while the end must wait
	 */
	private awaitsSnapshot(id: number): boolean {
		const { applier, raft, snapshots, storage, work } = this.member;
		// A leader takes no snapshot while it sends one.
		if (sendsSnapshot(raft)) return false;
		// Scattered keys take twice the work. Half a turn is always allowed, so that a few entries cause no further snapshot.
		const room = Math.max(TREE_REPLAY_TURNS_MAX * work.perTurn - 2 * this.workOf(id), work.perTurn / 2);
		if (applier.replayWork > room) {
			this.wantsSnapshot = true;
			snapshots.waiting = true;
		}
		if (!snapshots.writing && applier.replayWork <= storage.replayWorkMax) return false;
		this.waitsUntilMs = Math.min(this.waitsUntilMs, raft.nowMs + SNAPSHOT_TIMEOUTS * raft.configuration.electionMsMax);
		return raft.nowMs < this.waitsUntilMs;
	}
}
