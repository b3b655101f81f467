/**
 * Flashes at their worst for a boot: the ring has wrapped, the store is full, and the power fails when the log behind the
 * snapshot takes longest to apply.
 */
import { TransactionBuilder } from "../../core/client/transaction-builder.ts";
import { DELETE, DELETE_RANGE, GRANT, PUT, PUT_LEASED, REVOKE, TRANSACTION } from "../../core/command.ts";
import { ROLE_LEARNER, ROLE_VOTER } from "../../core/configuration.ts";
import { type Limits, PROFILE_F, PROFILE_F_PARTITION_BYTES, PROFILE_M } from "../../core/limits.ts";
import type { Cipher } from "../../core/ports.ts";
import { MemoryFlash } from "../flash/memory-flash.ts";
import { SECRET } from "../world/sealing.ts";
import { formatted } from "./node.ts";
import { fullValue, KEY_BYTES, keyOf, Rig, type RigNode, STRIDE, scatteredKey } from "./rig.ts";

const SECTOR_BYTES = 4096;
const M_PARTITION_BYTES = 1024 * 1024;
/** The most keys of a lease, and of the part that one command deletes. */
const LEASE_KEYS = 256;
const PART_KEYS = 250;
/** The most keys of a lease whose end the leader never holds back. */
const SMALL_LEASE_KEYS = 2;
const LEASE_SECONDS = 0xffff;
/** So many puts push an earlier record to the last level of a tree. */
const AGING_PUTS = 6500;
/** A load goes on for so many snapshots. What a tree has to merge differs from one to the next, and its worst is rare. */
const SNAPSHOTS = 12;
const TREE_SNAPSHOTS = 64;
/** The part of its leader's work that a slow follower does in a turn. */
const FOLLOWER_SPEED = 2 / 3;

export interface WorstCase {
	readonly profile: "M" | "F";
	readonly load:
		| "single writes"
		| "deletions and new keys"
		| "a session for each write"
		| "transactions of 16 puts"
		| "10,000 tombstones"
		| "a lease with 256 keys"
		| "16 leases that expire"
		| "16 leases that are revoked"
		| "16 small leases that are revoked"
		| "16 leases with writes between their ends";
	/** True for as many writes at once as the leader takes. Else one client waits for each answer. */
	readonly isSaturated?: boolean;
	/** True for the boot of a follower that was slower than its leader. */
	readonly isFollower?: boolean;
}

export const WORST_CASES: readonly WorstCase[] = Object.freeze([
	{ profile: "M", load: "single writes" },
	{ profile: "M", load: "deletions and new keys" },
	{ profile: "M", load: "a session for each write" },
	{ profile: "M", load: "transactions of 16 puts" },
	{ profile: "M", load: "a lease with 256 keys" },
	{ profile: "F", load: "single writes" },
	{ profile: "F", load: "deletions and new keys" },
	{ profile: "F", load: "a session for each write" },
	{ profile: "F", load: "transactions of 16 puts" },
	{ profile: "F", load: "a lease with 256 keys" },
	{ profile: "F", load: "10,000 tombstones" },
	{ profile: "M", load: "16 leases that expire" },
	{ profile: "F", load: "16 leases that expire" },
	{ profile: "F", load: "16 leases that are revoked" },
	{ profile: "F", load: "16 small leases that are revoked" },
	{ profile: "F", load: "16 leases with writes between their ends" },
	{ profile: "F", load: "16 leases that expire", isFollower: true },
	{ profile: "M", load: "single writes", isSaturated: true },
	{ profile: "M", load: "deletions and new keys", isSaturated: true },
	{ profile: "M", load: "transactions of 16 puts", isSaturated: true },
	{ profile: "F", load: "single writes", isSaturated: true },
	{ profile: "F", load: "transactions of 16 puts", isSaturated: true },
	{ profile: "M", load: "single writes", isSaturated: true, isFollower: true },
	{ profile: "M", load: "transactions of 16 puts", isSaturated: true, isFollower: true },
	{ profile: "F", load: "single writes", isSaturated: true, isFollower: true },
	{ profile: "F", load: "transactions of 16 puts", isSaturated: true, isFollower: true },
	{ profile: "F", load: "16 leases that expire", isSaturated: true },
	// This one misses the bound (docs/internals/design.md#a-boot).
	{ profile: "F", load: "10,000 tombstones", isSaturated: true },
]);

const LIMITS = Object.freeze({ M: PROFILE_M, F: PROFILE_F });

/** Under single writes the cluster has a key. */
function flashOf({ load, profile }: WorstCase, id: number): MemoryFlash {
	const flash = new MemoryFlash(profile === "F" ? PROFILE_F_PARTITION_BYTES : M_PARTITION_BYTES, SECTOR_BYTES);
	const secrets = load === "single writes" ? [SECRET] : [];
	return formatted(flash, LIMITS[profile], { roles: [ROLE_VOTER, ROLE_LEARNER], secrets }, id);
}

class Aging {
	private readonly limits: Limits;
	private readonly voterFlash: MemoryFlash;
	private readonly learnerFlash: MemoryFlash;
	private readonly rig: Rig;
	/** The node whose boot is to be long. */
	private readonly node: RigNode;
	private puts = 0;

	constructor(worst: WorstCase, cipher: Cipher) {
		const limits = LIMITS[worst.profile];
		this.limits = limits;
		this.voterFlash = flashOf(worst, 1);
		this.learnerFlash = flashOf(worst, 2);
		const rig = new Rig(limits, cipher, this.voterFlash, () => 0);
		this.rig = rig;
		rig.applyLog();
		rig.register();
		this.node = worst.isFollower ? rig.startLearner(this.learnerFlash) : rig.voter;
		const { journal, work } = this.node.member;
		const { ring } = journal.log;
		while (this.puts < limits.keys || ring.headSequence <= ring.sectors) this.put();
		rig.isSaturated = worst.isSaturated ?? false;
		if (worst.isFollower) work.perTurn *= FOLLOWER_SPEED;
	}

	private put(): void {
		this.rig.run(PUT, scatteredKey(this.puts++, this.limits), fullValue(this.limits));
	}

	private renew(): void {
		this.rig.run(DELETE, scatteredKey(this.puts, this.limits));
		this.put();
	}

	private putOnce(): void {
		this.rig.runOnce(PUT, scatteredKey(this.puts++, this.limits), fullValue(this.limits));
	}

	private transact(): void {
		const builder = new TransactionBuilder(this.limits.commandBytes);
		builder.begin();
		// Sixteen of the longest values would not fit a command.
		const value = fullValue(this.limits).subarray(0, 40);
		for (let put = 0; put < this.limits.operations; put++)
			builder.put(0, scatteredKey(this.puts++, this.limits), 0, KEY_BYTES, value, 0, value.length);
		builder.finish();
		this.rig.run(TRANSACTION, builder.bytes.subarray(builder.offset, builder.offset + builder.length));
	}

	/** Gives each lease old keys at even distances, from one of the first to one of the last, and ends all leases. */
	private endLeases({ isSaturated, load }: WorstCase): MemoryFlash {
		const { limits, rig } = this;
		const { applier, requests, storage, store } = this.node.member;
		const count = load === "a lease with 256 keys" ? 1 : limits.leases;
		const keys =
			load === "16 small leases that are revoked" ? SMALL_LEASE_KEYS : Math.min(LEASE_KEYS, limits.keys / count);
		const distance = Math.floor((limits.keys - count) / (keys - 1));
		const ids: number[] = [];
		const put = (number: number): void => {
			rig.command.number = ids[number % distance] ?? 0;
			rig.run(rig.command.number === 0 ? PUT : PUT_LEASED, keyOf(number), fullValue(limits));
		};
		let puts = 0;
		const write = (): void => {
			const number = (puts++ * STRIDE) % limits.keys;
			if (distance === count || number % distance >= count) put(number);
		};
		const writeUntilSnapshotIsNear = (): void => {
			while (puts < AGING_PUTS || Math.abs(applier.replayWork / storage.replayWorkMax - 0.97) > 0.03) write();
		};
		rig.isSaturated = false;
		for (let lease = 0; lease < count; lease++) {
			rig.command.number = LEASE_SECONDS;
			rig.run(GRANT);
			ids.push(rig.voter.member.raft.appliedIndex);
			for (let key = 0; key < keys; key++) put(key * distance + lease);
		}
		writeUntilSnapshotIsNear();
		const revoke = (): void => {
			rig.isSaturated = load.endsWith("are revoked");
			for (const id of ids) {
				if (!rig.isSaturated) writeUntilSnapshotIsNear();
				rig.command.number = id;
				rig.run(REVOKE);
			}
		};
		const end = (): void => {
			if (load === "16 leases that expire") rig.nowMs += 2 * LEASE_SECONDS * 1000;
			else revoke();
			while (isSaturated && store.leases.count > 0) {
				rig.isSaturated = true;
				// The leader needs a free call for an expiry.
				rig.until(() => requests.calls.count < limits.proposals - 1);
				write();
			}
			rig.until(() => store.leases.count === 0);
		};
		return this.worstOf(end, () => true);
	}

	/** Deletes all keys before one, in parts: each part passes the tombstones of those before it. */
	private deleteInParts(): void {
		for (let end = PART_KEYS; end <= this.limits.keys; end += PART_KEYS)
			this.rig.run(DELETE_RANGE, keyOf(0), keyOf(end));
		this.rig.until(() => this.node.member.store.keys.count === 0);
	}

	private get isFollower(): boolean {
		return this.node !== this.rig.voter;
	}

	/** @returns the work of applying the log of a flash, by the node's own account */
	private replayWork(flash: MemoryFlash): number {
		const rig = new Rig(this.limits, this.rig.cipher, (this.isFollower ? this.voterFlash : flash).copy(), () => 0);
		const node = this.isFollower ? rig.startLearner(flash.copy()) : rig.voter;
		const { work } = node.member;
		let total = 0;
		rig.onTurn = () => {
			total += work.perTurn - work.left;
		};
		rig.applyLog(node);
		return total;
	}

	/** Runs a load until `isDone`. @returns the worst flash that a power cut leaves: before a snapshot ends, or at the end */
	private worstOf(step: () => void, isDone: () => boolean): MemoryFlash {
		const flash = this.isFollower ? this.learnerFlash : this.voterFlash;
		const { snapshots } = this.node.member;
		let worst = flash;
		let most = 0;
		const consider = (cut: MemoryFlash): void => {
			const work = this.replayWork(cut);
			if (work > most) [worst, most] = [cut, work];
		};
		let { taken } = snapshots;
		let cut = flash.copy();
		this.rig.onTurn = () => {
			if (snapshots.taken > taken) consider(cut);
			if (snapshots.opening || snapshots.writing) cut = flash.copy();
			taken = snapshots.taken;
		};
		do step();
		while (!isDone());
		consider(flash.copy());
		return worst;
	}

	/** Repeats a step. The search begins when the log holds nothing else. */
	private worstOfMany(step: () => void): MemoryFlash {
		const { snapshots, storage } = this.node.member;
		const first = snapshots.taken + 2;
		while (snapshots.taken < first) step();
		const last = first + (storage.isOnFlash ? TREE_SNAPSHOTS : SNAPSHOTS);
		return this.worstOf(step, () => snapshots.taken >= last);
	}

	private under(worst: WorstCase): MemoryFlash {
		const { load } = worst;
		if (load === "single writes") return this.worstOfMany(() => this.put());
		if (load === "deletions and new keys") return this.worstOfMany(() => this.renew());
		if (load === "a session for each write") return this.worstOfMany(() => this.putOnce());
		if (load === "transactions of 16 puts") return this.worstOfMany(() => this.transact());
		if (load !== "10,000 tombstones") return this.endLeases(worst);
		const step = () => this.deleteInParts();
		return this.worstOf(step, () => true);
	}

	/** @returns the flashes of the voter and of the learner */
	flashesUnder(worst: WorstCase): MemoryFlash[] {
		const cut = this.under(worst);
		return this.isFollower ? [this.voterFlash, cut] : [cut, this.learnerFlash];
	}
}

/** @returns the flashes of the voter and of the learner, which is empty unless the case is a follower's */
export function worstFlashes(worst: WorstCase, cipher: Cipher): readonly Uint8Array[] {
	return new Aging(worst, cipher).flashesUnder(worst).map(({ bytes }) => bytes);
}
