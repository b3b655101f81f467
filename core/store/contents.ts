/** What a store holds. `store.ts` changes it by commands, and snapshots write and read it. */
import { hash } from "../bytes";
import { hasLevel, OPENINGS_LEVEL } from "../level";
import type { Limits } from "../limits";
import { COMPACTED, DONE, FUTURE_REVISION, LEASE_NOT_FOUND, NO_SPACE } from "../reasons";
import type { Reply } from "../reply";
import { WORK_LOOK, type Work } from "../work";
import { History } from "./history";
import { Keys, NONE } from "./keys";
import { Leases, NO_LEASE } from "./leases";
import { everyKey, Range } from "./range";
import { Sessions } from "./sessions";
import { View } from "./view";

export class Contents {
	/** Index of the last entry that was applied. */
	appliedIndex = 0;
	/** Number of commands that have changed a key, u48. */
	revision = 0;
	readonly sessions: Sessions;
	readonly keys: Keys;
	readonly history: History;
	readonly leases: Leases;
	/** Reads the state, now or at an earlier revision. */
	readonly view: View;
	/** Any caller may set this range for the time of one call. */
	readonly range: Range;
	readonly everyKey: Range;
	/** As in `Limits`; 0 if the cluster has no such limit. */
	readonly commandKeys: number;
	readonly work: Work;
	/** Of `hashSlice`: the place of the next key, and the hash of all that comes before it. */
	private hashedPlace = 0;
	private hashed = 0;
	private readonly numbers = new Float64Array(3);
	private readonly numberBytes = new Uint8Array(this.numbers.buffer);

	/** The other parameters are the parts of another engine (lsm/store.ts). By default the keys are in the arena. */
	constructor(
		limits: Limits,
		keys = new Keys(limits),
		history = new History(keys, limits),
		view = new View(keys, history),
	) {
		this.keys = keys;
		this.work = keys.work;
		this.history = history;
		this.leases = new Leases(this.keys, limits);
		this.sessions = new Sessions(limits);
		this.view = view;
		this.range = new Range(keys.bytes);
		this.everyKey = everyKey(keys.bytes);
		this.commandKeys = limits.commandKeys ?? 0;
	}

	/** True from level 3 on. */
	get hasOpenings(): boolean {
		return this.sessions.hasOpenings;
	}

	/** As `SlicedMachine.followLevel`. */
	followLevel(bytes: Uint8Array, offset: number, length: number): void {
		this.sessions.hasOpenings = length > 1 && hasLevel(bytes, offset, OPENINGS_LEVEL);
	}

	/** Removes everything. */
	clear(): void {
		this.sessions.hasOpenings = false;
		this.appliedIndex = 0;
		this.revision = 0;
		this.keys.clear();
		this.history.clear();
		this.leases.clear();
		this.sessions.clear();
	}

	/** @returns true if one more key can be attached to a lease; else `reply` says why not */
	protected takesKey(lease: number, reply: Reply): boolean {
		const { commandKeys } = this;
		if (lease !== NO_LEASE && (commandKeys === 0 || this.view.keysOfLease(lease) < commandKeys)) return true;
		reply.set(lease === NO_LEASE ? LEASE_NOT_FOUND : NO_SPACE, this.revision);
		return false;
	}

	/** Forgets the history up to a revision, which can still be read. */
	protected compact(revision: number): number {
		if (revision > this.revision) return FUTURE_REVISION;
		if (revision <= this.history.compacted) return COMPACTED;
		this.history.forget(revision);
		return DONE;
	}

	/** Describes a key in `reply`; all 0 if there is no such key. */
	protected describe(reply: Reply, reason: number, slot: number): void {
		reply.set(reason, this.revision);
		if (slot === NONE) return;
		reply.createRevision = this.keys.createRevisions[slot];
		reply.modRevision = this.keys.modRevisions[slot];
		reply.version = this.keys.versions[slot];
	}

	/**
	 * Computes a hash of the whole state from its bytes in memory, so it also shows bytes that changed without a command.
	 * It is equal on all replicas with the same applied index. It takes a step for each key, so it runs on request and not
	 * for each entry.
	 * @returns an unsigned 32-bit number
	 */
	stateHash(): number {
		const { keys } = this;
		return this.sessions.hash(keys.hash(this.hashBeforeKeys(), this.commandKeys > 0));
	}

	/** As `StateMachine.hashSlice`. */
	hashSlice(isFirst: boolean): number {
		const { keys, work } = this;
		const from = isFirst ? 0 : this.hashedPlace;
		if (isFirst) this.hashed = this.hashBeforeKeys();
		const to = Math.min(keys.hashedPlaces, from + Math.max(Math.ceil(work.left / WORK_LOOK), 1));
		this.hashed = keys.hash(this.hashed, this.commandKeys > 0, from, to);
		this.hashedPlace = to;
		return to < keys.hashedPlaces ? -1 : this.sessions.hash(this.hashed);
	}

	private hashBeforeKeys(): number {
		const { history, keys, leases, numbers } = this;
		numbers[0] = this.revision;
		numbers[1] = history.compacted;
		numbers[2] = keys.count;
		this.work.left -= (leases.count + this.sessions.count) * WORK_LOOK;
		return leases.hash(hash(0, this.numberBytes, 0, 3 * 8));
	}
}
