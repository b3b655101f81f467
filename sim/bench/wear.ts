/**
 * How long a flash lasts at one write a second. A whole node takes single puts, and the flash counts the erases of each
 * sector. The sector that is erased most decides.
 */
import { Command, PUT, REGISTER } from "../../core/command";
import { Configuration, ROLE_VOTER } from "../../core/configuration";
import { gapEnd, movesMax } from "../../core/journal/slot-moves";
import { ERASES_MAX } from "../../core/journal/wear";
import { OPENINGS_LEVEL } from "../../core/level";
import { type Limits, PROFILE_F, PROFILE_F_PARTITION_BYTES, PROFILE_M } from "../../core/limits";
import { OPENING_BYTES, writeOpening } from "../../core/opening";
import { FIRST_LEVEL, MOVING_SLOTS_LEVEL } from "../../core/raft/data/levels";
import { formatNode } from "../../core/replica/format";
import { LsmReplica } from "../../core/replica/lsm/replica";
import type { Member } from "../../core/replica/member";
import type { NodePorts } from "../../core/replica/node-ports";
import { MemoryFlash } from "../flash/memory-flash";
import { Random } from "../random";

const SECTOR_BYTES = 4096;
const KEY_BYTES = 8;
const YEAR_SECONDS = 365.25 * 86_400;
/** Rounds of the ring that are measured where the slots stay. */
const ROUNDS = 20;
/** A slot that waits longer for its next move ends the measurement. */
const STAY_ROUNDS_MAX = 50;

export interface WearLoad {
	readonly profile: "M" | "F";
	readonly level: number;
	readonly valueBytes: number;
	/** Each put is of one of so many keys, drawn at random. */
	readonly keys: number;
	/** True if each put opens a session of its own, as `balsa put` does. */
	readonly opensSessions?: boolean;
}

const PROFILES = Object.freeze({
	M: { limits: PROFILE_M, bytes: 1024 * 1024 },
	F: { limits: PROFILE_F, bytes: PROFILE_F_PARTITION_BYTES },
});

/** The keys fill most of each store. */
export const WEAR_LOADS: readonly WearLoad[] = Object.freeze([
	...(
		[
			{ profile: "M", valueBytes: 8, keys: 200 },
			{ profile: "M", valueBytes: 256, keys: 50 },
			{ profile: "F", valueBytes: 8, keys: 8000 },
			{ profile: "F", valueBytes: 256, keys: 1200 },
		] as const
	).flatMap((load) => [FIRST_LEVEL, MOVING_SLOTS_LEVEL].map((level) => ({ ...load, level }))),
	{ profile: "M", valueBytes: 8, keys: 200, level: OPENINGS_LEVEL, opensSessions: true },
]);

/** A node that is a majority alone, and takes one put a second. */
export class WearingNode {
	readonly flash: MemoryFlash;
	replica!: LsmReplica;
	member!: Member;
	/** Puts since the boot. */
	puts = 0;
	private nowMs = 0;
	private readonly load: WearLoad;
	private readonly limits: Limits;
	private readonly random = new Random(1);
	private readonly command = new Command();
	private readonly bytes = new Uint8Array(512);
	private readonly key = new Uint8Array(KEY_BYTES);
	private readonly value = new Uint8Array(256);

	/** @param limits and `bytes` of the partition: by default those of the load's profile */
	constructor(load: WearLoad, limits = PROFILES[load.profile].limits, bytes = PROFILES[load.profile].bytes) {
		this.load = load;
		this.limits = limits;
		this.flash = new MemoryFlash(bytes, SECTOR_BYTES);
		const configuration = new Configuration(limits.members);
		configuration.level = load.level;
		configuration.add(1, 1, ROLE_VOTER, 1, 1);
		formatNode(this.flash, limits, { clusterHigh: 1, clusterLow: 2, id: 1, incarnation: 1 }, configuration);
		this.boot();
		const { command } = this;
		command.operation = REGISTER;
		command.nonceHigh = command.nonceLow = 1;
		this.propose();
		command.operation = PUT;
		command.session = this.member.store.sessions.table[0].id;
		command.keyLength = KEY_BYTES;
		command.valueLength = load.valueBytes;
	}

	boot(): void {
		const ports: NodePorts = {
			network: { sourceAddress: 0, sourcePort: 0, receive: () => 0, send: () => undefined },
			flash: this.flash,
			clock: { milliseconds: () => this.nowMs },
			entropy: { random32: () => 1 },
			trace: { event: () => undefined },
			gauges: { gauge: () => 0 },
		};
		this.nowMs = 0;
		this.puts = 0;
		this.replica = new LsmReplica(ports, this.limits);
		for (; !this.replica.member?.raft.commitIndex || this.isBehind(this.replica.member); this.nowMs += 100) {
			if (this.nowMs > 600_000) throw new Error("the node does not lead");
			this.replica.turn();
		}
		this.member = this.replica.member;
	}

	put(): void {
		const number = this.random.below(this.load.keys);
		this.key[0] = number >> 8;
		this.key[1] = number;
		this.command.sequence++;
		this.puts++;
		this.nowMs += 1000;
		this.propose(this.load.opensSessions ? this.open() : 0);
	}

	/** Makes the command the first of a new session. @returns the bytes of its opening */
	private open(): number {
		this.command.session = this.member.raft.appliedIndex;
		this.command.sequence = 1;
		writeOpening(this.bytes, 2, this.member.raft.appliedIndex);
		return OPENING_BYTES;
	}

	/** Puts until the ring has gone round so often. */
	goRound(rounds: number): void {
		const { ring } = this.member.journal.log;
		for (const end = ring.headSequence + rounds * ring.sectors; ring.headSequence < end; ) this.put();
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

	private propose(start = 0): void {
		const { bytes, replica } = this;
		const length = this.command.write(bytes, start, bytes.length, this.key, this.value);
		if (replica.propose(bytes, 0, length) < 0) throw new Error("a proposal was refused");
		while (replica.turn() === 0 || this.isBehind(this.member));
	}

	private isBehind({ raft }: Member): boolean {
		return raft.appliedIndex < raft.log.lastIndex;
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
		level: load.level,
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
