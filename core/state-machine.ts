/**
 * The replicated state machine: what a cluster agrees on. Raft keeps one log on all members, and each member applies
 * its commands to a state machine of its own. `core/store` is the key-value store, which a node uses by default.
 * docs/state-machine.md shows how to write one, and examples/counter.ts is an example.
 *
 * The rules, for every method:
 * - Deterministic. The same commands in the same order give the same state and the same replies on every member. So no
 *   clock, no randomness, and no number that depends on the platform.
 * - Bounded. The constructor allocates all memory. A command that does not fit is refused with a reason.
 * - No exception, whatever the bytes of a command are. An exception in `apply` stops every member, and again at every
 *   start.
 * - Keep no reference to the bytes that a method is given, because the caller reuses the buffer.
 */
import { type Limits, limitsFingerprint } from "./limits.ts";
import type { Reply } from "./reply.ts";
import type { Work } from "./work.ts";

/** How many unsigned integers a state machine may store in the header of a snapshot. See `beginWriting`. */
export const STATE_INTEGERS = 6;

export interface StateMachine {
	/**
	 * Identifies this state machine: a number of your choice from 1 to 4,294,967,295. Members with different kinds ignore
	 * each other, and a member does not start on a flash that another kind has written. The key-value store has kind 0.
	 */
	readonly kind: number;
	/** Index of the last entry that was applied. `apply` sets it. The replica sets it when it has read a snapshot. */
	appliedIndex: number;
	/**
	 * The version of the state, in at most 48 bits. It rises with each command that changes something, and never
	 * decreases. Responses to clients carry the revision, and a read can wait for a given revision.
	 */
	readonly revision: number;

	/**
	 * Checks a command before the leader proposes it. The result must depend only on the bytes, because the state may
	 * change before the command is applied.
	 * @returns DONE, or the reason of core/reasons.ts with which the leader refuses it
	 */
	check(bytes: Uint8Array, offset: number, length: number): number;

	/**
	 * Returns whether a command that has passed `check` may add data. A leader whose flash is worn out refuses such
	 * commands. Without this method, it refuses none.
	 */
	adds?(bytes: Uint8Array, offset: number, length: number): boolean;

	/**
	 * Applies the committed entry `index`, which follows the one applied last.
	 * @param type with ENTRY_COMMAND, `bytes[offset, +length)` is a command that has passed `check` on a leader. Any
	 * other type only advances `appliedIndex`
	 * @returns the outcome for the caller, valid until the next call
	 */
	apply(index: number, type: number, bytes: Uint8Array, offset: number, length: number): Reply;

	/**
	 * Computes a hash of the whole state. Members compare it from time to time, to find a member whose memory is damaged.
	 * @returns an unsigned 32-bit number
	 */
	stateHash(): number;

	/**
	 * Answers a client's query without changing the state. The node calls it once the state is new enough: a linearizable
	 * query sees every command that completed before the query began. This method is optional, because an application on
	 * the node can read the state directly after `Replica.read`.
	 * @returns the length of the answer, which begins at `target[0]` and has at most `limit` bytes; or, to refuse the
	 * query, a negated reason
	 */
	query?(bytes: Uint8Array, offset: number, length: number, target: Uint8Array, limit: number): number;

	/** Resets the state to what it was before the first command. */
	clear(): void;

	// Snapshots. A snapshot stores the state as a series of items, each at most 1,400 bytes long. Equal states must
	// produce equal bytes.

	/**
	 * The node calls this every few entries, to warn of a state that nears the size of a snapshot (docs/state-machine.md).
	 * @returns an upper bound for the bytes of all items of the present state
	 */
	stateBytesMax(): number;

	/**
	 * Begins a snapshot of the present state. Until `isWritten` is true, the node applies only entries that `admits`
	 * allows.
	 * @param integers STATE_INTEGERS numbers for the snapshot's header, all 0 at first. The state machine may set them:
	 * the first two hold at most 48 bits, the third 8 bits, and the others 16 bits
	 */
	beginWriting(integers: Float64Array): void;

	/**
	 * Writes as many whole items as fit into `target[offset, limit)`.
	 * @returns the offset after the last item written
	 */
	writeItems(target: Uint8Array, offset: number, limit: number): number;

	/**
	 * Returns whether an entry may be applied while a snapshot is still being written, before the next `writeItems`. The
	 * node asks for each entry in order, and applies the entries that are allowed. Any other entry waits, and the node
	 * asks again after more items are written. The parameters are those of `apply`. Without this method, all entries wait
	 * until the snapshot is written.
	 */
	admits?(type: number, bytes: Uint8Array, offset: number, length: number): boolean;

	/** True when the last item was written. */
	readonly isWritten: boolean;

	/**
	 * Begins to read a snapshot. The replica reads each snapshot twice: first to verify the bytes, and then to load them.
	 * @param load false to verify only, so the state must not change; true to load the items into the state, which has
	 * been cleared
	 * @param integers the numbers that `beginWriting` stored in the header
	 * @param index of the last entry that the snapshot includes
	 * @returns false if the integers are invalid
	 */
	beginReading(load: boolean, integers: Float64Array, index: number): boolean;

	/**
	 * Reads all whole items in `bytes[offset, end)`.
	 * @param isLast true if the snapshot ends at `end`. Otherwise the next call continues after the last whole item
	 * @returns the offset after the last whole item, or -1 if the bytes are invalid
	 */
	readItems(bytes: Uint8Array, offset: number, end: number, isLast: boolean): number;

	/** True when the last item was read. */
	readonly isRead: boolean;
}

/** Extra methods with which the store spreads one long command, or one state hash, over several turns. */
export interface SlicedMachine extends StateMachine {
	/** The work budget that the state machine charges (work.ts). The node uses the same object as its own budget. */
	readonly work?: Work;
	/** Not null if `apply` or `resume` has used up the turn's work budget before the end of the command. */
	readonly unfinished?: Reply | null;
	/** Adopts the cluster level of an encoded configuration, that of the snapshot being loaded. */
	followLevel?(bytes: Uint8Array, offset: number, length: number): void;
	/** Continues the unfinished command. The parameters are those of `apply`. */
	resume?(bytes: Uint8Array, offset: number, length: number): Reply;
	/**
	 * Computes a part of `stateHash`. The state must not change from the first slice to the last.
	 * @returns the hash, or -1 if it must be called again
	 */
	hashSlice?(isFirst: boolean): number;
}

/**
 * Computes a fingerprint of what the members of a cluster must agree on before they share a log: the limits and the
 * kind of state machine.
 * @returns an unsigned 32-bit number, never 0
 */
export function sharedFingerprint(limits: Limits, machine: StateMachine): number {
	return (limitsFingerprint(limits) ^ machine.kind) >>> 0 || 1;
}
