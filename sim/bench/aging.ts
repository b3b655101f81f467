/**
 * Flashes at their worst for a boot: the ring has wrapped, the store is full, and the power fails when the log behind the
 * snapshot takes longest to apply.
 */
import { TransactionBuilder } from "../../core/client/transaction-builder";
import { DELETE_RANGE, GRANT, PUT, PUT_LEASED, REVOKE, TRANSACTION } from "../../core/command";
import { Configuration, ROLE_LEARNER, ROLE_VOTER } from "../../core/configuration";
import { type Limits, PROFILE_F, PROFILE_F_PARTITION_BYTES, PROFILE_M } from "../../core/limits";
import type { Cipher } from "../../core/ports";
import { FIRST_LEVEL, MOVING_SLOTS_LEVEL } from "../../core/raft/data/levels";
import { formatNode } from "../../core/replica/format";
import { MemoryFlash } from "../flash/memory-flash";
import { SECRET } from "../world/sealing";
import { CLUSTER, fullValue, KEY_BYTES, keyOf, Rig, scatteredKey } from "./rig";

const SECTOR_BYTES = 4096;
const M_PARTITION_BYTES = 1024 * 1024;
/** The most keys of a lease, and of the part that one command deletes. */
const LEASE_KEYS = 256;
const PART_KEYS = 250;
/** So many puts push an earlier record to the last level of a tree. */
const AGING_PUTS = 6500;
/** A load goes on for so many snapshots. What a tree has to merge differs from one to the next. */
const SNAPSHOTS = 12;

export interface WorstCase {
	readonly profile: "M" | "F";
	readonly load: "single writes" | "transactions of 16 puts" | "10,000 tombstones" | "a lease with 256 keys";
	readonly level: number;
	/** True for as many writes at once as the leader takes. Else one client waits for each answer. */
	readonly isSaturated?: boolean;
}

export const WORST_CASES: readonly WorstCase[] = Object.freeze([
	{ profile: "M", load: "single writes", level: MOVING_SLOTS_LEVEL },
	{ profile: "M", load: "transactions of 16 puts", level: MOVING_SLOTS_LEVEL },
	{ profile: "M", load: "a lease with 256 keys", level: MOVING_SLOTS_LEVEL },
	{ profile: "F", load: "single writes", level: MOVING_SLOTS_LEVEL },
	{ profile: "F", load: "transactions of 16 puts", level: MOVING_SLOTS_LEVEL },
	{ profile: "F", load: "a lease with 256 keys", level: MOVING_SLOTS_LEVEL },
	{ profile: "F", load: "10,000 tombstones", level: MOVING_SLOTS_LEVEL },
	{ profile: "M", load: "single writes", level: MOVING_SLOTS_LEVEL, isSaturated: true },
	{ profile: "M", load: "transactions of 16 puts", level: MOVING_SLOTS_LEVEL, isSaturated: true },
	{ profile: "F", load: "single writes", level: MOVING_SLOTS_LEVEL, isSaturated: true },
	{ profile: "F", load: "transactions of 16 puts", level: MOVING_SLOTS_LEVEL, isSaturated: true },
	// Here a node takes its snapshots by the count of entries alone.
	{ profile: "M", load: "single writes", level: FIRST_LEVEL },
	{ profile: "M", load: "transactions of 16 puts", level: FIRST_LEVEL },
	{ profile: "F", load: "single writes", level: FIRST_LEVEL },
	{ profile: "F", load: "transactions of 16 puts", level: FIRST_LEVEL },
]);

const LIMITS = Object.freeze({ M: PROFILE_M, F: PROFILE_F });

/** Under single writes the cluster has a key. */
function formatted({ level, load, profile }: WorstCase, id: number): MemoryFlash {
	const limits = LIMITS[profile];
	const flash = new MemoryFlash(profile === "F" ? PROFILE_F_PARTITION_BYTES : M_PARTITION_BYTES, SECTOR_BYTES);
	const configuration = new Configuration(limits.members);
	configuration.level = level;
	configuration.add(1, 1, ROLE_VOTER, 1, 1);
	configuration.add(2, 1, ROLE_LEARNER, 2, 1);
	const secrets = load === "single writes" ? [SECRET] : [];
	formatNode(flash, limits, { ...CLUSTER, id }, configuration, 0, secrets);
	return flash;
}

class Aging {
	private readonly limits: Limits;
	private readonly flash: MemoryFlash;
	private readonly rig: Rig;
	private puts = 0;

	constructor(worst: WorstCase, cipher: Cipher) {
		const limits = LIMITS[worst.profile];
		this.limits = limits;
		this.flash = formatted(worst, 1);
		this.rig = new Rig(limits, cipher, this.flash, () => 0);
		this.rig.applyLog();
		this.rig.register();
		const { ring } = this.rig.voter.member.journal.log;
		while (this.puts < limits.keys || ring.headSequence <= ring.sectors) this.put();
		this.rig.isSaturated = worst.isSaturated ?? false;
	}

	private put(): void {
		this.rig.run(PUT, scatteredKey(this.puts++, this.limits), fullValue(this.limits));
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

	/** Gives a lease old keys at even distances, from one of the first to one of the last, and ends it. */
	private revoke(): void {
		const { limits, rig } = this;
		const distance = Math.floor((limits.keys - 1) / (LEASE_KEYS - 1));
		rig.command.number = 0xffff;
		rig.run(GRANT, new Uint8Array(0));
		rig.command.number = rig.voter.member.raft.appliedIndex;
		for (let key = 0; key < LEASE_KEYS; key++) rig.run(PUT_LEASED, keyOf(key * distance), fullValue(limits));
		for (let put = 0; put < AGING_PUTS && distance > 1; put++) {
			const number = (put * 5003) % limits.keys;
			if (number % distance > 0) rig.run(PUT, keyOf(number), fullValue(limits));
		}
		rig.run(REVOKE, new Uint8Array(0));
	}

	/** Deletes all keys before one, in parts: each part passes the tombstones of those before it. */
	private deleteInParts(): void {
		for (let end = PART_KEYS; end <= this.limits.keys; end += PART_KEYS)
			this.rig.run(DELETE_RANGE, keyOf(0), keyOf(end));
	}

	/** @returns the work of applying the log of a flash, by the node's own account */
	private replayWork(flash: MemoryFlash): number {
		const rig = new Rig(this.limits, this.rig.cipher, flash.copy(), () => 0);
		const { work } = rig.voter.member;
		let total = 0;
		rig.onTurn = () => {
			total += work.perTurn - work.left;
		};
		rig.applyLog();
		return total;
	}

	/** Runs a load until `isDone`. @returns the worst flash that a power cut leaves: before a snapshot ends, or at the end */
	private worstOf(step: () => void, isDone: () => boolean): MemoryFlash {
		const { flash, rig } = this;
		const { snapshots } = rig.voter.member;
		let worst = flash;
		let most = 0;
		const consider = (cut: MemoryFlash): void => {
			const work = this.replayWork(cut);
			if (work > most) [worst, most] = [cut, work];
		};
		let { taken } = snapshots;
		let cut = flash.copy();
		rig.onTurn = () => {
			if (snapshots.taken > taken) consider(cut);
			if (snapshots.opening || snapshots.writing) cut = flash.copy();
			taken = snapshots.taken;
		};
		do step();
		while (!isDone());
		consider(flash.copy());
		return worst;
	}

	under(load: WorstCase["load"]): MemoryFlash {
		const { snapshots } = this.rig.voter.member;
		const last = snapshots.taken + SNAPSHOTS;
		const hasLasted = () => snapshots.taken === last;
		if (load === "single writes") return this.worstOf(() => this.put(), hasLasted);
		if (load === "transactions of 16 puts") return this.worstOf(() => this.transact(), hasLasted);
		return this.worstOf(load === "10,000 tombstones" ? () => this.deleteInParts() : () => this.revoke(), () => true);
	}
}

/** @returns the flashes of the voter and of the empty learner */
export function worstFlashes(worst: WorstCase, cipher: Cipher): readonly Uint8Array[] {
	return [new Aging(worst, cipher).under(worst.load).bytes, formatted(worst, 2).bytes];
}
