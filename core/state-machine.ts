/**
 * The replicated state machine: what a cluster agrees on. Raft keeps one log on all members, and each member applies its
 * commands to a state machine of its own. `core/store` is the key-value store, which a node has if its caller names no
 * other. docs/state-machine.md shows how to write one, and examples/counter.ts is one.
 *
 * The rules, for every method:
 * - Deterministic. The same commands in the same order give the same state and the same replies on every member. So no
 *   clock, no randomness, and no number that depends on the platform.
 * - Bounded. The constructor takes all memory. A command that finds no room is refused with a reason.
 * - No exception, whatever the bytes of a command are. An exception in `apply` stops every member, and again at every start.
 * - No reference to the bytes that a method is given: the caller uses them again.
 */
import { type Limits, limitsFingerprint } from "./limits";
import type { Reply } from "./reply";
import type { Work } from "./work";

/** Unsigned integers that the state may put into the head of a snapshot, and the bits that each may have. */
export const STATE_INTEGERS = 6;

export interface StateMachine {
	/**
	 * A number of your choice from 1 to 4,294,967,295 for this state machine, in this version of its commands. Members that
	 * differ in it do not hear each other, so they cannot reach different states from one log. The key-value store has 0.
	 */
	readonly kind: number;
	/** Index of the last entry that was applied. `apply` sets it. The replica sets it when it has read a snapshot. */
	appliedIndex: number;
	/**
	 * A number that the state has: it rises with each command that changes something, and never falls. It has at most 48
	 * bits. Answers to clients carry it, and a read can wait for it.
	 */
	readonly revision: number;

	/**
	 * Checks a command before the leader proposes it. It may depend on the bytes alone: the state may change before the
	 * command is applied.
	 * @returns DONE, or the reason of core/reasons.ts with which the leader refuses it
	 */
	check(bytes: Uint8Array, offset: number, length: number): number;

	/**
	 * Says whether a command that has passed `check` may add data. A leader whose flash is worn out refuses those. Without
	 * this method it refuses none.
	 */
	adds?(bytes: Uint8Array, offset: number, length: number): boolean;

	/**
	 * Applies the committed entry `index`, which follows the one applied last.
	 * @param type ENTRY_COMMAND: `bytes[offset, +length)` is a command that has passed `check` on a leader. Any other type
	 * only moves `appliedIndex`
	 * @returns the outcome for the caller, valid until the next call
	 */
	apply(index: number, type: number, bytes: Uint8Array, offset: number, length: number): Reply;

	/**
	 * Computes a hash of the whole state. Members compare it from time to time, to find one whose memory is damaged.
	 * @returns an unsigned 32-bit number
	 */
	stateHash(): number;

	/**
	 * Answers a question about the state for a client. The state must not change. The node calls it when the state is new
	 * enough: a linearizable question sees every command that was answered before. A state machine may have no `query`: an
	 * application on the node can read the state directly after `Replica.read`.
	 * @returns the length of the answer, which begins at `target[0]` and has at most `limit` bytes; or the reason of a refusal,
	 * negated
	 */
	query?(bytes: Uint8Array, offset: number, length: number, target: Uint8Array, limit: number): number;

	/** Sets the state to that before the first command. */
	clear(): void;

	// The state in a snapshot: a series of items, each at most 1,400 bytes long. Equal states have equal bytes.

	/** @returns an upper bound for the bytes of all items of the present state */
	stateBytesMax(): number;

	/**
	 * Begins to write the present state. Until `isWritten`, only entries are applied that `admits` allows.
	 * @param integers STATE_INTEGERS zeros. They stand in the head of the snapshot, and the state machine may change them:
	 * the first two have at most 48 bits, the third has 8, and the others have 16
	 */
	beginWriting(integers: Float64Array): void;

	/**
	 * Writes the next items, as many as fit into `target[offset, limit)` as a whole.
	 * @returns the offset after them
	 */
	writeItems(target: Uint8Array, offset: number, limit: number): number;

	/**
	 * Says whether an entry may be applied before the next `writeItems`, although the present state is still being written.
	 * It is asked about one entry after the other, and those that it allows are applied then. An entry that it does not
	 * allow waits, and is asked about again after more items. The parameters are those of `apply`. Without this method, all
	 * entries wait until the state is written.
	 */
	admits?(type: number, bytes: Uint8Array, offset: number, length: number): boolean;

	/** True when the last item was written. */
	readonly isWritten: boolean;

	/**
	 * Begins to read a state. The replica reads each snapshot twice: first it only verifies the bytes, and then it loads them.
	 * @param load false: the state must not change. True: the state, which was cleared, becomes that of the items
	 * @param integers those of `beginWriting`
	 * @param index of the last entry that the state includes
	 * @returns false if no state has these integers
	 */
	beginReading(load: boolean, integers: Float64Array, index: number): boolean;

	/**
	 * Reads the next items, as many as lie in `bytes[offset, end)` as a whole.
	 * @param isLast true if the stream ends at `end`. Otherwise the next call begins where this one ends
	 * @returns the offset after them, or -1 if the bytes are not those of a state
	 */
	readItems(bytes: Uint8Array, offset: number, end: number, isLast: boolean): number;

	/** True when the last item was read. */
	readonly isRead: boolean;
}

/** What the store has more, because one command or one hash of it may be too long for a turn. */
export interface SlicedMachine extends StateMachine {
	/** The budget from which it pays. The node takes it for its own. */
	readonly work?: Work;
	/** Not null if `apply` or `resume` has spent the turn's work before the end of the command. */
	readonly unfinished?: Reply | null;
	/** Takes the level of the encoded configuration in the snapshot that is being loaded. */
	followLevel?(bytes: Uint8Array, offset: number, length: number): void;
	/** Goes on with that command. The parameters are those of `apply`. */
	resume?(bytes: Uint8Array, offset: number, length: number): Reply;
	/**
	 * Computes a part of `stateHash`. The state must not change from the first slice to the last.
	 * @returns the hash, or -1 if it must be called again
	 */
	hashSlice?(isFirst: boolean): number;
}

/**
 * @returns a fingerprint of everything in which the members of a cluster must agree before they read a log together: an
 * unsigned 32-bit number, never 0
 */
export function sharedFingerprint(limits: Limits, machine: StateMachine): number {
	return (limitsFingerprint(limits) ^ machine.kind) >>> 0 || 1;
}
