/**
 * How long a flash lasts at one write a second. A whole node takes single puts, and the flash counts the erases of each
 * sector. The sector that is erased most decides.
 */
import { PUT, REGISTER } from "../../core/command.ts";
import { gapEnd, movesMax } from "../../core/journal/slot-moves.ts";
import { ERASES_MAX } from "../../core/journal/wear.ts";
import { HIGHEST_LEVEL } from "../../core/level.ts";
import { PROFILE_A, PROFILE_F, PROFILE_F_PARTITION_BYTES, PROFILE_M } from "../../core/limits.ts";
import { LsmReplica } from "../../core/replica/lsm/replica.ts";
import { MemoryFlash } from "../flash/memory-flash.ts";
import { Random } from "../random.ts";
import { BenchNode, formatted } from "./node.ts";

const SECTOR_BYTES = 4096;
const KEY_BYTES = 8;
const YEAR_SECONDS = 365.25 * 86_400;
/** Rounds of the ring that are measured where the slots stay. */
const ROUNDS = 20;
/** A slot that waits longer for its next move ends the measurement. */
const STAY_ROUNDS_MAX = 50;

export interface WearLoad {
	readonly profile: keyof typeof PROFILES;
	/** By default the highest. Tests of stored data give a low one. */
	readonly level?: number;
	readonly valueBytes: number;
	/** Each put is of one of so many keys, drawn at random. */
	readonly keys: number;
	/** True if each put opens a session of its own, as `balsa put` does. */
	readonly opensSessions?: boolean;
}

const PROFILES = Object.freeze({
	M: { limits: PROFILE_M, bytes: 1024 * 1024 },
	// With two firmware slots in 4 MB.
	A: { limits: PROFILE_A, bytes: 448 * 1024 },
	// As in a new project.
	"A, 1 MiB": { limits: PROFILE_A, bytes: 1024 * 1024 },
	F: { limits: PROFILE_F, bytes: PROFILE_F_PARTITION_BYTES },
});

/** The keys fill most of each store. */
export const WEAR_LOADS: readonly WearLoad[] = Object.freeze([
	{ profile: "M", valueBytes: 8, keys: 200 },
	{ profile: "M", valueBytes: 256, keys: 50 },
	{ profile: "A", valueBytes: 8, keys: 100 },
	{ profile: "A", valueBytes: 256, keys: 25 },
	{ profile: "F", valueBytes: 8, keys: 8000 },
	{ profile: "F", valueBytes: 256, keys: 1200 },
	{ profile: "M", valueBytes: 8, keys: 200, opensSessions: true },
	{ profile: "A, 1 MiB", valueBytes: 8, keys: 100 },
]);

/** A node that is a majority alone, and takes one put a second. */
export class WearingNode extends BenchNode<MemoryFlash> {
	/** Puts since the boot. */
	puts = 0;
	private readonly load: WearLoad;
	private readonly random = new Random(1);
	private readonly key = new Uint8Array(KEY_BYTES);
	private readonly value: Uint8Array;

	/** @param limits and `bytes` of the partition: by default those of the load's profile */
	constructor(load: WearLoad, limits = PROFILES[load.profile].limits, bytes = PROFILES[load.profile].bytes) {
		super(formatted(new MemoryFlash(bytes, SECTOR_BYTES), limits, { level: load.level ?? HIGHEST_LEVEL }), limits);
		this.load = load;
		this.value = new Uint8Array(load.valueBytes);
		this.boot();
		this.propose(REGISTER);
		this.settle();
	}

	boot(): void {
		this.nowMs = 0;
		this.puts = 0;
		this.start(LsmReplica).lead();
	}

	put(): void {
		const number = this.random.below(this.load.keys);
		this.key[0] = number >> 8;
		this.key[1] = number;
		this.puts++;
		this.nowMs += 1000;
		if (this.load.opensSessions) this.openSession(this.member.raft.appliedIndex);
		this.propose(PUT, this.key, this.value);
		this.settle();
	}

	/** Puts until the ring has gone round so often. */
	goRound(rounds: number): void {
		const { ring } = this.member.journal.log;
		for (const end = ring.headSequence + rounds * ring.sectors; ring.headSequence < end;) this.put();
	}

	/** Puts until the slots have moved so often, and the log has passed the last gap. */
	move(moves: number): void {
		const { hardState, log } = this.member.journal;
		for (let left = moves; left > 0; left--)
			for (const last = hardState.moves; hardState.moves === last; this.put())
				if (log.ring.headSequence > hardState.gapStart + STAY_ROUNDS_MAX * log.ring.sectors)
					throw new Error("the slots do not move");
		while (log.ring.headSequence < gapEnd(log.ring.layout, hardState)) this.put();
	}
}

/** Years until a sector of each region has 100,000 erases; Infinity if none was erased. Slots that move are in `log`. */
export interface Years {
	readonly log: number;
	readonly slots: number;
	readonly hardState: number;
	readonly tree: number;
}

/** Runs an aged node until all its sectors have had their turn. @returns the years by the erases that the flash counted */
export function countYears(node: WearingNode): Years {
	const { flash, member } = node;
	const { layout } = member.journal.snapshots;
	node.goRound(2);
	if (member.journal.slotsMove) node.move(2);
	const [before, puts] = [flash.erases.slice(), node.puts];
	if (member.journal.slotsMove) node.move(movesMax(layout) - 2);
	else node.goRound(ROUNDS);
	const years = (from: number, to: number): number => {
		const erases = Math.max(0, ...Array.from(flash.erases.subarray(from, to), (now, at) => now - before[from + at]));
		return (ERASES_MAX * (node.puts - puts)) / erases / YEAR_SECONDS;
	};
	return {
		log: years(layout.log, layout.tree),
		slots: years(layout.snapshots, layout.spare),
		hardState: years(layout.hardStateA, layout.log),
		tree: years(layout.tree, layout.snapshots),
	};
}

/** @returns a line of JSON; a region that was never erased has null */
export function measureWear(load: WearLoad): string {
	const node = new WearingNode(load);
	const { hardState, log, slots, tree } = countYears(node);
	const rounded = (years: number) => Math.round(10 * years) / 10;
	return JSON.stringify({
		bench: "wear at one write a second",
		profile: load.profile,
		value_bytes: load.valueBytes,
		keys: load.keys,
		opens_sessions: load.opensSessions ?? false,
		puts: node.puts,
		years: rounded(Math.min(hardState, log, slots, tree)),
		years_of_log: rounded(log),
		years_of_slot_homes: rounded(slots),
		years_of_hard_state: rounded(hardState),
		years_of_tree: rounded(tree),
	});
}
