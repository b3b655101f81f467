/**
 * The port for what a member does differently with its state in RAM and on flash (lsm/storage.ts): when it may apply an
 * entry, what a snapshot slot holds, and what slow work it has. The store has its own port for the keys
 * (core/store/engine.ts).
 */
import type { Journal } from "../../journal/journal";
import type { TreeWear } from "../../journal/wear";
import { DATAGRAM_BYTES } from "../../limits";
import { REPLAY_TURNS_MAX, type Work } from "../../work";
import type { LeaseEnds } from "../calls/answers";
import { type Intake, type IntakeParts, SlotIntake } from "../snapshot/intake";

export interface Storage {
	/** If true, the state machine must admit each entry, and each upkeep of the member includes that of the storage. */
	readonly isOnFlash: boolean;
	/** True while the next entry waits for an incoming snapshot: no further turn would help it. */
	readonly isBlocked: boolean;
	/** Bytes of entries that are worth reading from the journal at once: those that a turn does not apply are read again. */
	readonly readBytes: number;
	/** A snapshot is due when the entries behind the last one took more work. */
	readonly replayWorkMax: number;
	/** null if a boot has time for the ends of all leases together. */
	readonly leaseEnds: LeaseEnds | null;
	/** The erases of the sectors with the state; null if there are none. */
	readonly wear: TreeWear | null;
	/** Takes a peer's snapshot in. */
	readonly intake: Intake;

	/** True if only snapshots can free room; and true if entries wait for that room. */
	readonly wantsSnapshot: boolean;
	readonly isExhausted: boolean;
	/** False if an own snapshot cannot begin in this turn. */
	readonly mayBeginSnapshot: boolean;
	/** The journal has begun an own snapshot, and its items are written next. */
	beginSnapshot(): void;
	/** The journal has another newest snapshot. @param hash of the stream that peers get, if it came from one */
	followSnapshot(hash?: number): void;
	/**
	 * Reads `length` bytes from `offset` on of the stream with that hash to `target[at]`, for the peer in a slot.
	 * @returns how many it has read, or -1
	 */
	readChunk(offset: number, target: Uint8Array, at: number, length: number, slot: number, hash: number): number;

	/** Does a step of slow work. @param mayErase false if the turn has had its erase @returns true if there is more */
	upkeep(mayErase: boolean): boolean;
	/** Reads a piece of the state's flash again, when the node is idle. */
	scrub(): void;
}

/** The whole state is in RAM, and a slot has the stream that peers get. Getters take no RAM of a board. */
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
