/**
 * Hides whether a member keeps its state in RAM (`RamStorage`) or on flash (lsm/storage.ts). The two differ in when an
 * entry may be applied, what a snapshot slot holds, and what slow work there is. The store has its own interface for
 * the keys (core/store/engine.ts).
 */
import type { Journal } from "../../journal/journal.ts";
import type { TreeWear } from "../../journal/wear.ts";
import { DATAGRAM_BYTES } from "../../limits.ts";
import { REPLAY_TURNS_MAX, type Work } from "../../work.ts";
import type { LeaseEnds } from "../calls/answers.ts";
import { type Intake, type IntakeParts, SlotIntake } from "../snapshot/intake.ts";

export interface Storage {
	/** If true, each entry must be admitted by the state machine, and `Member.upkeep` also calls this `upkeep`. */
	readonly isOnFlash: boolean;
	/** True while the next entry waits for an incoming snapshot: no further turn would help it. */
	readonly isBlocked: boolean;
	/** How many bytes of entries to read from the journal at once. Entries that a turn does not apply are read again. */
	readonly readBytes: number;
	/** A snapshot is due when applying the entries since the last snapshot took more work than this. */
	readonly replayWorkMax: number;
	/** null if a boot has time to replay the ends of all leases together, so that they need no queue. */
	readonly leaseEnds: LeaseEnds | null;
	/** The erase counts of the sectors that hold the state; null if the state is in RAM. */
	readonly wear: TreeWear | null;
	/** Receives a peer's snapshot. */
	readonly intake: Intake;

	/** True if only a snapshot can free room. */
	readonly wantsSnapshot: boolean;
	/** True if entries wait for the room that a snapshot would free. */
	readonly isExhausted: boolean;
	/** False if the node cannot begin its own snapshot in this turn. */
	readonly mayBeginSnapshot: boolean;
	/** Called when the journal has begun the node's own snapshot, before its items are written. */
	beginSnapshot(): void;
	/**
	 * Called when the journal has a new snapshot.
	 * @param hash of the stream that peers get, if the snapshot came from a peer
	 */
	followSnapshot(hash?: number): void;
	/**
	 * Copies `length` bytes of the snapshot stream, from `offset` on, to `target[at]`.
	 * @param slot of the peer that gets the chunk
	 * @param hash identifies the stream
	 * @returns how many bytes it has copied, or -1
	 */
	readChunk(offset: number, target: Uint8Array, at: number, length: number, slot: number, hash: number): number;

	/**
	 * Does a step of slow work.
	 * @param mayErase false if this turn has already erased a sector
	 * @returns true if there is more to do
	 */
	upkeep(mayErase: boolean): boolean;
	/** Rereads a piece of the state's flash to find bit rot. Called when the node is idle. */
	scrub(): void;
}

/**
 * The storage of a member whose whole state is in RAM. A snapshot slot holds exactly the stream that peers get. Some
 * constants are getters, because those take no RAM on a board.
 */
export class RamStorage implements Storage {
	readonly isOnFlash = false;
	readonly wantsSnapshot = false;
	readonly leaseEnds = null;
	readonly replayWorkMax: number;
	readonly intake: Intake;
	private readonly journal: Journal;

	constructor(member: IntakeParts & { readonly work: Work }) {
		this.replayWorkMax = REPLAY_TURNS_MAX * member.work.perTurn;
		this.journal = member.journal;
		this.intake = new SlotIntake(member);
	}

	get isBlocked(): boolean {
		return false;
	}

	get readBytes(): number {
		return DATAGRAM_BYTES;
	}

	get wear(): null {
		return null;
	}

	get isExhausted(): boolean {
		return false;
	}

	get mayBeginSnapshot(): boolean {
		return true;
	}

	beginSnapshot(): void {}

	followSnapshot(): void {}

	readChunk(offset: number, target: Uint8Array, at: number, length: number): number {
		return this.journal.readSnapshot(offset, target, at, length) === length ? length : -1;
	}

	upkeep(): boolean {
		return false;
	}

	scrub(): void {}
}
