/**
 * Members compare hashes of their states. Nothing else reveals a wrong state, which a flipped bit in memory, a forged
 * datagram or a bug in one build can cause. To "mark" an entry is to hash the state right after that entry is applied.
 * HELLO (hello.ts) carries the hashes:
 *
 *   leader    marks its state after the last entry of its log, and asks all members:   812, hash 9c…
 *   member    marks its own state when it has applied entry 812, and answers:          812, hash 9c…
 *
 * A question only says which entry to compare. A member that sees a hash other than its own asks all other members, and
 * judges its own state by their answers (docs/internals/design.md#comparing-states):
 *
 *   most have another state                                    the node rebuilds its state from its snapshot and log
 *   then it still differs from more than half of the voters    the node serves no client, and takes the leader's state
 *   then it still differs, one against one                     the node keeps serving: either state may be right
 *   most have this node's state, but one differs for long      the node rebuilds too: most may have the same wrong state
 */
import { NOBODY } from "../../configuration.ts";
import { EVENT_REBUILT } from "../../events.ts";
import { LEADER } from "../../raft/data/role.ts";
import type { Raft } from "../../raft/raft.ts";
import type { Applier } from "../effects/applier.ts";
import type { Snapshots } from "../effects/snapshots.ts";

/** Time between two comparisons, in longest election timeouts. A board hashes a full state in some milliseconds. */
const PERIOD_TIMEOUTS = 4;
/**
 * How many times a silent member is asked, once in each shortest election timeout, before the node judges the answers.
 */
const QUESTIONS = 2;
/** The fewest periods between two rebuilds of the state while states differ. */
const REBUILD_PERIODS = 4;

export class StateComparison {
	private readonly raft: Raft;
	private readonly applier: Applier;
	private readonly snapshots: Snapshots;
	/** By slot: the hash that the member answered for the marked entry, 0 for none. */
	private readonly hashes: Uint32Array;
	/** Calls of `upkeep` until the node judges the answers. All but the last ask again. 0 while nothing is compared. */
	private stepsLeft = 0;
	/** True once the node has judged its state at the marked entry. It judges only once, or members would ask forever. */
	private isJudged = false;
	/** True from a rebuild until the node has applied the marked entry again. Then call `judgeRebuilt`. */
	isRebuilding = false;
	/** When this node found that states differ; Infinity while they agree. */
	private differsMs = Infinity;
	/** The value of `Snapshots.installed` when the node last judged its state. */
	private installed = 0;
	/** How many voters had this node's state when it judged its state last. */
	private agreeing = 0;
	/** How often the node has judged its own state wrong since states began to differ. */
	private refusals = 0;
	/** The value of `Snapshots.installed` at the second of these verdicts. */
	private installedBefore = 0;
	/** When this node rebuilt its state last. */
	private rebuiltMs = -Infinity;
	/** At a leader: when it compares states next. */
	private dueMs = -Infinity;
	/** When this node marked its state last. */
	private markedMs = -Infinity;
	/** The marked entry, if its hash was not ready at the leader's last question. Otherwise 0. */
	private owedIndex = 0;

	constructor(raft: Raft, applier: Applier, snapshots: Snapshots, slots: number) {
		this.raft = raft;
		this.applier = applier;
		this.snapshots = snapshots;
		this.hashes = new Uint32Array(slots);
	}

	/** The marked entry, for HELLO; 0 for none. */
	get index(): number {
		return this.applier.markIndex;
	}

	/** Hash of this node's state after that entry, for HELLO; 0 until the node has applied it. */
	get hash(): number {
		return this.applier.markHash;
	}

	/**
	 * Handles a member's question. It carries the hash of the member's state after an entry, or 0 while that is not known.
	 * @returns true if `upkeep` must run now, to ask all members
	 */
	asked(slot: number, index: number, hash: number): boolean {
		const { applier, raft } = this;
		if (index === 0 || raft.isWitness || raft.isBlank) return false;
		// Limit how often the state is marked, because hashing takes time and an attacker could replay questions.
		const isSoon = raft.nowMs - this.markedMs < raft.configuration.electionMsMax;
		// A large state takes several turns to hash, and a cluster that quiesces may ask for the result much later.
		const isOwed = index === this.owedIndex && index === applier.markIndex;
		if (slot === raft.leader && index >= raft.appliedIndex && !isSoon && !isOwed) this.mark(index);
		if (index !== applier.markIndex) return false;
		applier.takeMark();
		if (slot === raft.leader) this.owedIndex = applier.markHash === 0 ? index : 0;
		if (hash === 0 || applier.markHash === 0 || this.stepsLeft > 0 || this.isJudged) return false;
		if (hash === applier.markHash && this.differsMs === Infinity) return false;
		this.begin();
		return true;
	}

	/**
	 * Handles a member's answer to a new question.
	 * @returns true if all members have answered, so that `upkeep` can judge now
	 */
	answered(slot: number, index: number, hash: number): boolean {
		if (this.stepsLeft === 0 || hash === 0 || index !== this.applier.markIndex) return false;
		this.hashes[slot] = hash;
		return this.isComplete();
	}

	/**
	 * Compares states when it is time. Call it once in the shortest election timeout, when no read is about to be served.
	 * @returns true if the caller must ask each member for which `lacks` is true
	 */
	upkeep(): boolean {
		const { applier, raft } = this;
		if (raft.isWitness || raft.isBlank) return false;
		if (raft.incoming.replacesState) {
			// If a new state did not help, the fault may be in this node's log, and only a snapshot that covers the marked
			// entry helps. Ask for only one such snapshot, because two builds may differ forever.
			const suspectsLog = this.refusals > 1 && this.snapshots.installed === this.installedBefore;
			raft.askForState(suspectsLog ? applier.markIndex : 0);
		}
		if (raft.refusal.ofState !== 0) this.endVainRefusal();
		if (raft.role === LEADER) this.lead();
		if (this.stepsLeft === 0) return false;
		const isMarked = applier.markHash !== 0;
		if (this.stepsLeft > 1 && !(isMarked && this.isComplete())) {
			this.stepsLeft--;
			return true;
		}
		if (isMarked) {
			this.stepsLeft = 0;
			this.judge();
		}
		return false;
	}

	/** @returns true if a member has answered another hash and the node has not judged the answers yet */
	isInDoubt(): boolean {
		const { markHash } = this.applier;
		if (this.stepsLeft === 0 || markHash === 0) return false;
		for (let slot = 0; slot < this.hashes.length; slot++)
			if (this.hashes[slot] !== 0 && this.hashes[slot] !== markHash) return true;
		return false;
	}

	/** @returns true if the member in `slot` keeps a state and has not answered its hash */
	lacks(slot: number): boolean {
		return this.hashes[slot] === 0 && !this.raft.configuration.isWitnessAt(slot);
	}

	/**
	 * Lets a node that stopped serving because of its state stand for election again, if no node has led for a whole
	 * period. The other members may be gone, or may lack entries that only this node's log has. If it becomes leader, it
	 * compares states again once the others have its log.
	 */
	private endVainRefusal(): void {
		const { raft } = this;
		// A former leader has heard no leader for a long time, so it also waits for `dueMs`, a period after its comparison.
		if (raft.nowMs < this.dueMs || raft.nowMs - raft.leaderHeardMs < this.periodMs) return;
		raft.statesCompared(raft.refusal.otherStates, 0, false, false);
	}

	private lead(): void {
		const { applier, raft, snapshots } = this;
		// Rebuild before taking the snapshot, because the member that asks for it may be right and this node's memory
		// wrong.
		if (raft.takeSnapshotWish() && (this.isRebuilt || !this.rebuild())) snapshots.take();
		// Finish a comparison that quiescence has interrupted, before the next one begins.
		if (raft.nowMs < this.dueMs || (this.stepsLeft > 0 && applier.markHash !== 0)) return;
		this.dueMs = raft.nowMs + this.periodMs;
		// Compare after the last entry of the log, which other members can still mark before they apply it.
		this.mark(raft.log.lastIndex);
		applier.takeMark();
		this.begin();
	}

	private get periodMs(): number {
		return PERIOD_TIMEOUTS * this.raft.configuration.electionMsMax;
	}

	private mark(index: number): void {
		this.markedMs = this.raft.nowMs;
		if (index !== this.applier.markIndex) {
			this.stepsLeft = 0;
			this.isRebuilding = false;
		}
		this.isJudged = false;
		this.applier.mark(index);
	}

	private begin(): void {
		this.hashes.fill(0);
		this.stepsLeft = QUESTIONS + 1;
	}

	private isComplete(): boolean {
		for (let slot = 0; slot < this.raft.configuration.count; slot++)
			if (this.mayJudge(slot) && this.hashes[slot] === 0) return false;
		return true;
	}

	/** True for another member that votes and keeps the state. */
	private mayJudge(slot: number): boolean {
		const { configuration, self } = this.raft;
		return slot !== self && configuration.isVoter(slot) && !configuration.isWitnessAt(slot);
	}

	/** Judges this node's state by the answers. */
	private judge(): void {
		const { applier, hashes, raft } = this;
		this.isJudged = true;
		// Count the voters that keep a state (this node included), those with this node's hash, and those with the most
		// common other hash.
		let keepers = 1;
		let agreeing = 1;
		let against = 0;
		let commonest = 0;
		let others = 0;
		for (let slot = 0; slot < raft.configuration.count; slot++) {
			const hash = hashes[slot];
			const differs = hash !== 0 && hash !== applier.markHash;
			if (differs) others |= 1 << slot;
			if (!this.mayJudge(slot)) continue;
			keepers++;
			if (hash === applier.markHash) agreeing++;
			if (!differs) continue;
			const sharing = this.countOf(hash);
			if (sharing <= against) continue;
			against = sharing;
			commonest = hash;
		}
		if (agreeing + against === 1) return;
		this.differsMs = others === 0 ? Infinity : Math.min(this.differsMs, raft.nowMs);
		if (others === 0) this.refusals = 0;
		if (this.mustRebuild(agreeing > against) && this.rebuild()) return;
		// A state that was judged wrong stays wrong if fewer members answer this time, unless the node has installed a
		// snapshot since, or more members agree with it now.
		const isSame = this.snapshots.installed === this.installed && agreeing <= this.agreeing;
		const wasOdd = raft.refusal.ofState !== 0 && isSame;
		this.installed = this.snapshots.installed;
		this.agreeing = agreeing;
		const isOdd = 2 * against > keepers || (wasOdd && agreeing <= against && !this.isComplete());
		if (isOdd && ++this.refusals === 2) this.installedBefore = this.snapshots.installed;
		const takesLeadersState = isOdd && raft.leader !== NOBODY && hashes[raft.leader] === commonest;
		raft.statesCompared(others, agreeing - 1, isOdd, takesLeadersState);
	}

	/** True if the node has rebuilt its state since states began to differ. */
	private get isRebuilt(): boolean {
		return this.rebuiltMs >= this.differsMs;
	}

	/**
	 * Decides whether this node must rebuild its state.
	 * @param isInMajority true if most members have this node's state. Then it waits until the next comparison, so that the
	 * others rebuild first
	 */
	private mustRebuild(isInMajority: boolean): boolean {
		const { differsMs, periodMs, rebuiltMs } = this;
		const { nowMs } = this.raft;
		if (!this.isRebuilt) return !isInMajority || nowMs - differsMs > periodMs / 2;
		// Rebuild again later, because RAM may be corrupted again. But two builds may differ forever, so double the
		// interval.
		return nowMs - rebuiltMs > Math.max(REBUILD_PERIODS * periodMs, rebuiltMs - differsMs);
	}

	private countOf(hash: number): number {
		let members = 0;
		for (let slot = 0; slot < this.hashes.length; slot++)
			if (this.hashes[slot] === hash && this.mayJudge(slot)) members++;
		return members;
	}

	/**
	 * Begins to rebuild the state from the snapshot and the log.
	 * @returns false if the snapshot is damaged, or is newer than the marked entry and so holds the suspect state too
	 */
	private rebuild(): boolean {
		const { applier, raft, snapshots } = this;
		const { markIndex } = applier;
		if (raft.snapshot.index > markIndex || !snapshots.rebuild()) return false;
		raft.trace.event(EVENT_REBUILT, markIndex, raft.snapshot.index, 0);
		applier.mark(markIndex);
		this.rebuiltMs = raft.nowMs;
		this.isRebuilding = true;
		return true;
	}

	/** Judges the rebuilt state by the last answers, if the node has applied the marked entry again. */
	judgeRebuilt(): void {
		const { applier } = this;
		applier.takeMark();
		if (applier.markIndex > 0 && applier.markHash === 0) return;
		this.isRebuilding = false;
		if (applier.markIndex > 0) this.judge();
	}
}
