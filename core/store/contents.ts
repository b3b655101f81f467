/** What a store holds. `store.ts` changes it by commands, and snapshots write and read it. */
import { hash } from "../bytes.ts";
import { levelOf, OPENINGS_LEVEL } from "../level.ts";
import type { Limits } from "../limits.ts";
import { DONE, LEASE_NOT_FOUND, NO_SPACE } from "../reasons.ts";
import { WORK_LOOK, type Work } from "../work.ts";
import type { Engine } from "./engine.ts";
import type { History } from "./history.ts";
import type { Keys } from "./keys.ts";
import { Leases, NO_LEASE } from "./leases.ts";
import { everyKey, Range } from "./range.ts";
import { Sessions } from "./sessions.ts";
import { View } from "./view.ts";

export class Contents {
	/** Index of the last entry that was applied. */
	appliedIndex = 0;
	/** Number of commands that have changed a key, u48. */
	revision = 0;
	readonly sessions: Sessions;
	readonly engine: Engine;
	readonly keys: Keys;
	readonly history: History;
	readonly leases: Leases;
	/** Reads the state, now or at an earlier revision. */
	readonly view: View;
	/** A scratch range, which any caller may use for the duration of one call. */
	readonly range: Range;
	readonly everyKey: Range;
	/** As in `Limits`; 0 if the cluster has no such limit. */
	readonly commandKeys: number;
	readonly work: Work;
	/** The cluster level at the applied index. */
	level = 1;
	/** Progress of `hashSlice`: the index of the next key. */
	private hashedIndex = 0;
	/** Progress of `hashSlice`: the hash of everything before that key. */
	private hashed = 0;
	private readonly numbers = new Float64Array(3);
	private readonly numberBytes = new Uint8Array(this.numbers.buffer);

	constructor(limits: Limits, engine: Engine) {
		const { keys } = engine;
		this.engine = engine;
		this.keys = keys;
		this.work = keys.work;
		this.history = engine.history;
		this.leases = new Leases(keys, limits);
		this.sessions = new Sessions(limits);
		this.view = new View(engine);
		this.range = new Range(keys.bytes);
		this.everyKey = everyKey(keys.bytes);
		this.commandKeys = limits.commandKeys ?? 0;
	}

	/** True from cluster level 3 on, where a write can open its own session (core/opening.ts). */
	get hasOpenings(): boolean {
		return this.sessions.hasOpenings;
	}

	/** As `SlicedMachine.followLevel`. */
	followLevel(bytes: Uint8Array, offset: number, length: number): void {
		this.level = length > 1 ? Math.max(levelOf(bytes, offset), 1) : 1;
		this.sessions.hasOpenings = this.level >= OPENINGS_LEVEL;
	}

	/** Removes everything. */
	clear(): void {
		this.level = 1;
		this.sessions.hasOpenings = false;
		this.appliedIndex = 0;
		this.revision = 0;
		this.engine.clear();
		this.leases.clear();
		this.sessions.clear();
	}

	/** @returns DONE if one more key can be attached to the lease in this slot, else the reason why not */
	checkLease(lease: number): number {
		const { commandKeys } = this;
		if (lease === NO_LEASE) return LEASE_NOT_FOUND;
		return commandKeys > 0 && this.engine.keysOfLease(lease) >= commandKeys ? NO_SPACE : DONE;
	}

	/**
	 * Computes a hash of the whole state from its bytes in memory, so it also shows bytes that changed without a command.
	 * It is equal on all replicas with the same applied index. It takes a step for each key, so it runs on request and not
	 * for each entry.
	 * @returns an unsigned 32-bit number
	 */
	stateHash(): number {
		const { engine } = this;
		return this.sessions.hash(engine.hash(this.hashBeforeKeys(), 0, engine.hashedCount));
	}

	/** As `StateMachine.hashSlice`. */
	hashSlice(isFirst: boolean): number {
		const { engine, work } = this;
		const from = isFirst ? 0 : this.hashedIndex;
		if (isFirst) this.hashed = this.hashBeforeKeys();
		const to = Math.min(engine.hashedCount, from + Math.max(Math.ceil(work.left / WORK_LOOK), 1));
		this.hashed = engine.hash(this.hashed, from, to);
		this.hashedIndex = to;
		return to < engine.hashedCount ? -1 : this.sessions.hash(this.hashed);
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
