/**
 * Keeps the ends of leases apart in the log of a tree. Such an entry has a few bytes, but it may read the whole tree, and a
 * boot has time for only one of them (docs/decisions/0035-the-work-of-a-turn.md). So the next end enters the log when the
 * last one is applied, and a large one only close behind a snapshot:
 *
 *   … puts ── snapshot ── END ── snapshot ── END ── snapshot ── puts ── small end ── puts ── small end …
 *
 * A lease with few keys may be costly too, because the search passes the keys that it had earlier. So the work that ends
 * have really taken counts as well. Each member has its own snapshots, so a follower keeps the rule too.
 */
import { ENDING_LEASE, ENDS_LEASE, EXPIRE, has, NUMBER, REVOKE } from "../../command";
import { ENTRY_COMMAND, ENTRY_HEADER_BYTES, entryLength, entryTerm, entryType } from "../../entry";
import { APPEND_COMMIT_INDEX, APPEND_PREVIOUS_INDEX, type Message } from "../../raft/data/messages";
import { LEADER } from "../../raft/data/role";
import { sendsSnapshot } from "../../raft/rules/pace";
import { NO_LEASE } from "../../store/leases";
import type { TreeEngine } from "../../store/lsm/engine";
import { TREE_REPLAY_TURNS_MAX, WORK_LEASED_KEY } from "../../work";
import type { LeaseEnds } from "../effects/storage";
import type { Member } from "../member";

/** A longer command ends no lease: an opening of a session and four integers have fewer bytes. */
const END_BYTES_MAX = 48;
/** Election timeouts for which ends wait for one snapshot. It may be held back for long, and leases must end. */
const SNAPSHOT_TIMEOUTS = 2;
/** Heartbeats within which the leader and its clients ask again. */
const RETRY_BEATS = 2;

export class TreeLeaseEnds implements LeaseEnds {
	expiredPlace = NO_LEASE;
	/** True if an end waits for a snapshot that would not be due without it. */
	wantsSnapshot = false;
	private readonly member: Member;
	private readonly engine: TreeEngine;
	/** The end that this node has admitted last as a leader: its index, and EXPIRE or REVOKE. */
	private index = 0;
	private operation = 0;
	/** Until this time, the other one of the two operations comes first. */
	private yieldsUntilMs = 0;
	/** When ends stop waiting for the next snapshot; Infinity until one has waited. */
	private waitsUntilMs = Infinity;
	/** Until this time, no end asks for a further snapshot: busy writers would always get in behind it first. */
	private servedUntilMs = 0;

	constructor(member: Member, engine: TreeEngine) {
		this.member = member;
		this.engine = engine;
	}

	/** Notes that a boot would begin with another snapshot. */
	followSnapshot(): void {
		const { configuration, nowMs } = this.member.raft;
		this.servedUntilMs = this.wantsSnapshot ? nowMs + configuration.electionMsMax : 0;
		this.wantsSnapshot = false;
		this.engine.leaseWork = 0;
		this.waitsUntilMs = Infinity;
	}

	admitsCommand(): boolean {
		const { leases, reader } = this.member.store;
		return reader.row[0] !== REVOKE || this.admits(REVOKE, leases.find(reader.row[NUMBER]));
	}

	admits(operation: number, place: number): boolean {
		const { journal, raft } = this.member;
		// Without moving slots no snapshot is taken for the sake of a boot, so to wait would gain nothing.
		if (!journal.slotsMove || raft.role !== LEADER) return true;
		// An earlier leader may have left an end in the log, or the keys of this lease.
		if (raft.appliedIndex < raft.termStartIndex) return false;
		if (!this.hasKeys(place)) return true;
		const isRepeated = operation === this.operation;
		const isUnderWay = raft.appliedIndex < Math.min(this.index, raft.log.lastIndex);
		if (isUnderWay || this.awaitsSnapshot(place) || (isRepeated && raft.nowMs < this.yieldsUntilMs)) {
			// Expiries and revocations take turns, so that neither starves the other.
			if (!isRepeated) this.yieldsUntilMs = raft.nowMs + RETRY_BEATS * raft.configuration.heartbeatMs;
			return false;
		}
		this.index = raft.log.lastIndex + 1;
		this.operation = operation;
		this.yieldsUntilMs = 0;
		if (operation === EXPIRE) this.expiredPlace = place;
		return true;
	}

	/**
	 * An end waits only for what this node can do without further entries. An earlier end that is not known to be committed
	 * may need the entries behind this one to become so.
	 */
	screen(message: Message): void {
		const { journal, raft, storage, store } = this.member;
		const { bytes, fields, offset } = message;
		const end = offset + message.length;
		message.isCut = false;
		if (store.leases.count === 0 || !journal.slotsMove || storage.isBlocked || raft.faultyIndex !== Infinity) return;
		let previous = fields[APPEND_PREVIOUS_INDEX];
		for (let at = offset; at + ENTRY_HEADER_BYTES <= end; previous++) {
			const length = entryLength(bytes, at);
			const next = at + ENTRY_HEADER_BYTES + length;
			const mayEnd = length <= END_BYTES_MAX && next <= end && entryType(bytes, at) === ENTRY_COMMAND;
			const place = mayEnd ? this.leaseEndedBy(bytes, at + ENTRY_HEADER_BYTES, length) : NO_LEASE;
			if (this.hasKeys(place) && !raft.log.agreesAt(previous + 1, entryTerm(bytes, at))) {
				const isBehind = raft.appliedIndex < Math.min(fields[APPEND_COMMIT_INDEX], previous);
				if (isBehind || this.awaitsSnapshot(place)) {
					message.length = at - offset;
					message.isCut = true;
					return;
				}
			}
			at = next;
		}
	}

	/** @returns the place of the lease that a command ends, or NO_LEASE */
	private leaseEndedBy(bytes: Uint8Array, offset: number, length: number): number {
		const { leases, reader } = this.member.store;
		const operation = reader.read(bytes, offset, length);
		if (!has(operation, ENDS_LEASE)) return NO_LEASE;
		return leases.find(reader.row[operation === EXPIRE ? ENDING_LEASE : NUMBER]);
	}

	private hasKeys(place: number): boolean {
		return place !== NO_LEASE && this.engine.keysOfLease(place) > 0;
	}

	/** @returns true if the end of a lease must wait for a snapshot */
	private awaitsSnapshot(place: number): boolean {
		const { engine } = this;
		const { applier, raft, snapshots, storage, work } = this.member;
		const reserve = WORK_LEASED_KEY * engine.keysOfLease(place);
		// Busy writers make a snapshot due most of the time, and the lease of a lock must not wait for them.
		if (engine.leaseWork + reserve <= work.perTurn) return false;
		// No snapshot comes until the transfer has ended.
		if (sendsSnapshot(raft)) return false;
		// Scattered keys need twice the reserve, and the largest lease all that a boot has.
		const room = Math.max(TREE_REPLAY_TURNS_MAX * work.perTurn - 2 * reserve, work.perTurn / 2);
		if (applier.replayWork > room && raft.nowMs >= this.servedUntilMs) {
			this.wantsSnapshot = true;
			snapshots.waiting = true;
		}
		if (!snapshots.writing && applier.replayWork <= storage.replayWorkMax) return false;
		this.waitsUntilMs = Math.min(this.waitsUntilMs, raft.nowMs + SNAPSHOT_TIMEOUTS * raft.configuration.electionMsMax);
		return raft.nowMs < this.waitsUntilMs;
	}
}
