/**
 * The options of a run, drawn from its seed (swarm testing: Groce et al., ISSTA 2012). Each run has some faults and not
 * others, tight bounds or wide ones, few clients or many. The reason: a fault that is always there hides what the
 * others would show.
 */

import { SNAPSHOT_HEADER_BYTES, sectorRoomBytes, snapshotBytesMax } from "../../core/journal/medium/layout.ts";
import { WINDOWS_MIN } from "../../core/journal/slot-moves.ts";
import { HIGHEST_LEVEL, OPENINGS_LEVEL, OPERATIONS_LEVEL } from "../../core/level.ts";
import { type Limits, PROFILE_S } from "../../core/limits.ts";
import { FIRST_LEVEL, MOVING_SLOTS_LEVEL } from "../../core/raft/data/levels.ts";
import { STORAGE_RESERVE_BYTES } from "../../core/raft/data/proposals.ts";

import { pairBytes } from "../../core/store/capacity.ts";
import { configurationBytesMax } from "../../core/wire/configuration.ts";
import { drawPace, type Pace } from "../flash/charges.ts";
import { Random } from "../random.ts";
import { COMMAND_KEYS, drawTree, type TreeLimits } from "./engines.ts";
import { CALM, type NetworkFaults } from "./links.ts";
import { FAULTS, type FaultChoice, type FaultName, FORGETTING_FAULTS, SPECIAL_FAULTS } from "./names.ts";
import type { Strike } from "./palette.ts";
import { drawServices, mayJump, type ServiceOptions } from "./service-options.ts";

/** The state of the cluster at the beginning of a run, as if it had worked for years. */
export interface Start {
	readonly index: number;
	readonly term: number;
	readonly revision: number;
	/** What the nodes' clocks show at boot, and the clients' clocks at the start. */
	readonly clockMs: number;
	/** Number of earlier writes of the hard state: they decide where in its sectors the next one goes. */
	readonly hardStateWrites: number;
}

/** The past of an aged run (past.ts). */
interface Aging {
	/** True if a sector of one board wears out in it. */
	readonly isWorn: boolean;
}

export interface Options extends ServiceOptions {
	readonly seed: number;
	readonly nodes: number;
	/** Number of witnesses, which are the last nodes. */
	readonly witnesses: number;
	/** Number of boards that wait to be added. */
	readonly spares: number;
	/** True if members join and leave. */
	readonly changesMembers: boolean;
	readonly clients: number;
	readonly keys: number;
	readonly valueBytesMax: number;
	/** A client waits from 1 to this many milliseconds between two calls. */
	readonly thinkMsMax: number;
	/** Of 1000 calls, this many are reads. */
	readonly readPermille: number;
	readonly limits: Limits;
	readonly flashBytes: number;
	readonly sectorBytes: number;
	/** The level at which the cluster begins. */
	readonly level: number;
	/** As in `WorldOptions`. */
	readonly raisesItself: boolean;
	/** True if the nodes use up their sectors quickly, so that their slots move often. */
	readonly turnsRings: boolean;
	readonly network: NetworkFaults;
	/** The faults that happen, in the order of FAULTS. */
	readonly faults: readonly FaultName[];
	/** Mean time between two faults, in milliseconds. */
	readonly faultMs: number;
	/** Largest error of a node's clock, in per mille. */
	readonly clockSpreadPermille: number;
	/** Simulated milliseconds with faults. */
	readonly durationMs: number;
	readonly start: Start;
	/** null if the run begins with an empty store and an empty log. */
	readonly aging: Aging | null;
	/** Faults that a person has added. */
	readonly strikes?: readonly Strike[];
	/** As in `WorldOptions`. */
	readonly pace: Pace | null;
	readonly treeOf?: (id: number) => TreeLimits | null;
}

/** Options that the user may set; all others are still drawn from the seed. */
export interface Overrides extends FaultChoice {
	readonly nodes?: number;
	readonly clients?: number;
	readonly durationMs?: number;
	/** Whether members join and leave. */
	readonly changesMembers?: boolean;
	/** Whether the cluster has a key, so that all its frames are sealed. */
	readonly sealed?: boolean;
	/** Whether some members keep their keys on flash. */
	readonly engines?: boolean;
	/** Whether the run has a past. */
	readonly aged?: boolean;
	readonly strikes?: readonly Strike[];
}

const NODES_MAX = 7;
/** Sectors of the superblocks, the hard state and the spares. */
const FIXED_SECTORS = 8;
const LOG_SECTORS_MIN = 6;
const EDGES = [0x80000000, 0x100000000];
/** The levels at which the rules of the journal or the store change. */
const LOW_LEVELS = [FIRST_LEVEL, MOVING_SLOTS_LEVEL, OPENINGS_LEVEL, OPERATIONS_LEVEL];
const AGED_PERMILLE = 150;
const CROWDED_PERMILLE = 70;
const DELAYED_PERMILLE = 40;
const FEW_TERMS_PERMILLE = 100;
/** The time that the past of an aged run may take. */
const PAST_MS = 1_000_000;

/** @returns the options of this seed's run */
export function drawOptions(seed: number, overrides: Overrides = {}): Options {
	// This sequence is not the world's: an override must not change what happens later.
	const random = new Random(seed ^ 0x5bd1e995);
	const nodes = random.chance(700) ? random.between(3, 5) : random.between(1, NODES_MAX);
	const crowd = drawCrowd(seed, overrides);
	const limits = { ...drawLimits(random), ...crowd?.limits, ...drawFewTerms(seed) };
	// Small sectors are reused sooner.
	const sectorBytes = random.chance(500) ? 1024 : 4096;
	const faults = drawFaults(random, overrides);
	if (crowd !== null && overrides.only === undefined) faults.push("lost answers");
	if (overrides.only === undefined && faults.length > 0 && new Random(seed ^ 0x71374491).chance(DELAYED_PERMILLE))
		faults.push("steady delay");
	const network = drawNetwork(random, faults);
	const clockSpreadPermille = random.chance(500) ? random.below(40) : 0;
	const drawn = {
		sectorBytes,
		flashBytes: drawSectors(random, limits, sectorBytes) * sectorBytes,
		clients: random.chance(150) ? random.between(7, 12) : random.between(1, 6),
		keys: random.between(1, 8),
		valueBytesMax: random.chance(500) ? 8 : limits.valueBytes,
		// A long window matters only with clients that wait little.
		thinkMsMax: random.chance(400) || limits.appendsInFlight === 16 ? 15 : random.between(30, 300),
		readPermille: random.chance(800) ? random.between(100, 700) : 0,
		faultMs: [40, 120, 400, 1200][random.below(4)],
		durationMs: random.between(4, 24) * 1000,
		start: drawStart(random),
		...crowd?.workload,
	};
	const voters = overrides.nodes ?? nodes;
	// These options have their own sequence, so that seeds without changes of the members give the same runs as before.
	const changing = new Random(seed ^ 0x2545f491);
	const asksForMembers = overrides.only?.includes("change among the dead") ?? false;
	const changesMembers = overrides.changesMembers ?? ((changing.chance(300) || asksForMembers) && voters > 1);
	const witnessing = new Random(seed ^ 0x1b873593);
	const witnesses = witnessing.chance(250) && voters > 1 ? witnessing.between(1, Math.floor(voters / 2)) : 0;
	const spreadPermille = overrides.wildClocks ? 500 : clockSpreadPermille + 1;
	const services = drawServices(seed, overrides, faults.includes("clock rate") ? clockSpreadPermille + 1 : 0);
	// A majority must always remember, and there must be room for the next incarnations.
	const isSteady = !changesMembers && witnesses === 0 && services.updateMs === 0 && voters >= 3 && voters <= 5;
	const forgets = isSteady && mayForget(seed, faults, overrides);
	const aging = drawAging(seed, drawn.start, voters - witnesses, overrides);
	return {
		...drawn,
		aging,
		start: aging === null ? drawn.start : { ...drawn.start, clockMs: Math.max(drawn.start.clockMs, PAST_MS) },
		...services,
		...drawLevel(seed),
		...drawRing(seed, limits, sectorBytes, drawn.flashBytes),
		...(overrides.strikes === undefined ? {} : { strikes: overrides.strikes }),
		seed,
		pace: drawPace(seed),
		limits: overrides.engines ? { ...limits, commandKeys: COMMAND_KEYS } : limits,
		...(overrides.engines ? { treeOf: (id: number) => drawTree(seed, id, limits, sectorBytes) } : {}),
		// "change among the dead" needs members that change. "wiped flash" is left out where members change, because
		// there boards are wiped as their next incarnation, and with witnesses, because the board may be the only one
		// that stores committed entries.
		faults: withWear(seed, forgets ? withForgetting(faults) : faults, overrides).filter((name) => {
			if (overrides.without?.includes(name)) return false;
			// The bit is flipped in an arena, and the checks undo it there. A tree has no place for that.
			if (name === "flipped bit" && overrides.engines) return false;
			if (name === "change among the dead") return changesMembers;
			if (FORGETTING_FAULTS.includes(name)) return isSteady;
			// The clocks jump by days before the spell, which would end leases early.
			if (name === "steady delay") return voters > 1 && mayJump(services, {}, "clock jump");
			return mayJump(services, overrides, name) && !((changesMembers || witnesses > 0) && name === "wiped flash");
		}),
		network,
		changesMembers,
		spares: changesMembers ? Math.min(changing.between(0, 3), NODES_MAX - voters) : 0,
		nodes: voters,
		witnesses,
		clients: overrides.clients ?? drawn.clients,
		durationMs: overrides.durationMs ?? drawn.durationMs,
		clockSpreadPermille: faults.includes("clock rate") ? spreadPermille : 0,
	};
}

/**
 * In a run with "lost answers", busy clients have too few sessions. So a write often comes again after it has been
 * applied, when its session is gone and there is no slot for another.
 * @returns null for a run without that fault
 */
function drawCrowd(seed: number, { only, without }: Overrides) {
	const random = new Random(seed ^ 0x428a2f98);
	const isDrawn = random.chance(CROWDED_PERMILLE);
	if (!(only?.includes("lost answers") ?? isDrawn) || without?.includes("lost answers")) return null;
	const sessions = random.between(1, 2);
	return {
		limits: { sessions, sessionProtection: PROFILE_S.sessionProtection },
		workload: {
			clients: sessions + random.between(2, 3),
			thinkMsMax: random.between(100, 300),
			readPermille: random.below(150),
			// Sessions stay busy only while the cluster serves.
			faultMs: 4000,
			durationMs: 24_000,
		},
	};
}

/** With so small a table of terms, leaders often have to commit by adoption, in the midst of the other faults. */
function drawFewTerms(seed: number): Partial<Limits> {
	const random = new Random(seed ^ 0x3956c25b);
	return random.chance(FEW_TERMS_PERMILLE) ? { termRuns: random.between(2, 3) } : {};
}

/** @param keepers voters that keep a state */
function drawAging(seed: number, start: Start, keepers: number, { aged, only, without }: Overrides): Aging | null {
	// A sequence of its own, so that the other seeds give the same runs as before.
	const random = new Random(seed ^ 0x1f83d9ab);
	// The past would cross the edge of an index before any fault could strike there. A run without faults is for watching.
	const isDrawn = random.chance(AGED_PERMILLE) && start.index === 0 && only?.length !== 0;
	if (!(aged ?? isDrawn)) return null;
	// A worn node refuses writes unless another one can lead.
	const mayWear = keepers > 1 && (only?.includes("stuck sector") ?? true) && !without?.includes("stuck sector");
	return { isWorn: random.chance(400) && mayWear };
}

function mayForget(seed: number, faults: readonly FaultName[], overrides: Overrides): boolean {
	if (overrides.only !== undefined || overrides.without?.includes("forgotten promises")) return false;
	return faults.length > 0 && new Random(seed ^ 0x68e31da4).chance(250);
}

/** Adds the faults of a flash that is worn out, in some runs. */
function withWear(seed: number, faults: readonly FaultName[], overrides: Overrides): readonly FaultName[] {
	if (overrides.only !== undefined || faults.length === 0) return faults;
	const random = new Random(seed ^ 0x3c6ef372);
	return [...faults, ...(["stuck sector", "lost write"] as const).filter(() => random.chance(250))];
}

/** Leaves out the faults that destroy data in another way: together they could destroy every copy of an entry. */
function withForgetting(faults: readonly FaultName[]): FaultName[] {
	const destroys: readonly FaultName[] = ["rot", "wiped flash", "other limits", "other members"];
	return [...faults.filter((name) => !destroys.includes(name)), ...FORGETTING_FAULTS];
}

/** Usually the limits are so tight that a run reaches each of them often. */
function drawLimits(random: Random): Limits {
	const base = { ...PROFILE_S, members: NODES_MAX };
	if (random.chance(150)) return { ...base, snapshotEvery: 100 };
	// The window of appends is as long as the log in RAM, so a follower with slow flash runs out of room.
	const isTight = random.chance(150);
	const logEntries = isTight ? 16 : 16 + random.below(50);
	// Long values fill the log on flash before a snapshot can free it.
	const valueBytes = random.chance(250) ? random.between(250, 400) : random.between(16, 115);
	const commandBytes = Math.max(valueBytes + 100, configurationBytesMax(base.members));
	return {
		...base,
		keyBytes: 32,
		valueBytes,
		commandBytes,
		logEntries,
		logBytes: 2 * (commandBytes + 8) + 64 + 1472 + (isTight ? 0 : random.below(3000)),
		logReserveBytes: 16 + random.below(48),
		logReserveEntries: 8,
		proposals: isTight ? logEntries - 8 : 1 + random.below(logEntries - 8),
		reads: 1 + random.below(6),
		appendsInFlight: isTight ? 16 : random.between(1, random.chance(200) ? 12 : 5),
		snapshotEvery: logEntries + random.below(random.chance(500) ? 4 : 80),
		termRuns: 16 + random.below(20),
		snapshotChunkBytes: random.chance(500) ? random.between(16, 80) : random.between(60, 600),
		sessions: random.chance(250) ? random.between(1, 5) : random.between(8, 13),
		sessionProtection: 4 + random.below(60),
		keys: random.chance(200) ? 4 : 16,
		// A reserve, and room for at least one pair.
		liveBytes: (random.chance(200) ? 3 : 16) * pairBytes(32, valueBytes),
	};
}

function slotSectors(limits: Limits, sectorBytes: number): number {
	return Math.ceil((SNAPSHOT_HEADER_BYTES + snapshotBytesMax(limits)) / sectorBytes);
}

/**
 * Three of four clusters begin at the highest level, as new ones do. The others have the stored data of an earlier
 * release. Half of those raise themselves, and the rest stay, so that the rules of each low level are tried too.
 */
function drawLevel(seed: number) {
	const random = new Random(seed ^ 0x5be0cd19);
	if (random.chance(750)) return { level: HIGHEST_LEVEL, raisesItself: true };
	return { level: LOW_LEVELS[random.below(LOW_LEVELS.length)], raisesItself: random.chance(500) };
}

/** A quarter of the clusters gets a log that is just large enough for the snapshot slots to move. */
function drawRing(seed: number, limits: Limits, sectorBytes: number, flashBytes: number) {
	const random = new Random(seed ^ 0x1f83d9af);
	if (!random.chance(250)) return { turnsRings: false };
	const slot = slotSectors(limits, sectorBytes);
	const bytes = (FIXED_SECTORS + (2 + WINDOWS_MIN) * slot + random.below(3 * slot)) * sectorBytes;
	return { turnsRings: random.chance(800), flashBytes: Math.max(flashBytes, bytes) };
}

/** Draws a log on flash of a few sectors, which is full most of the time, or of many. */
function drawSectors(random: Random, limits: Limits, sectorBytes: number): number {
	const slots = 2 * slotSectors(limits, sectorBytes);
	const least = Math.ceil((2 * STORAGE_RESERVE_BYTES) / sectorRoomBytes(limits, sectorBytes)) + 3;
	const log = Math.max(least, LOG_SECTORS_MIN) + random.below(random.chance(600) ? 3 : 24);
	return FIXED_SECTORS + slots + log;
}

function drawFaults(random: Random, overrides: Overrides): FaultName[] {
	const chosen: FaultName[] = [];
	// Some runs have nearly all faults, some few, and one in sixteen none.
	const share = [0, 150, 300, 500, 500, 700, 700, 900][random.below(8)];
	for (const name of FAULTS) if (random.chance(share)) chosen.push(name);
	const { only, wildClocks, without } = overrides;
	if (wildClocks && !chosen.includes("clock rate")) chosen.push("clock rate");
	const named = only === undefined ? chosen : [...FAULTS, ...SPECIAL_FAULTS].filter((name) => only.includes(name));
	return named.filter((name) => !without?.includes(name));
}

function drawNetwork(random: Random, faults: readonly FaultName[]): NetworkFaults {
	const of = (name: FaultName, permille: number) => (faults.includes(name) ? permille : 0);
	const longest = random.chance(200) ? random.between(200, 2500) : random.between(3, 150);
	return {
		...CALM,
		lossPermille: of("loss", random.between(5, random.chance(200) ? 300 : 80)),
		duplicatePermille: of("duplicate", random.between(5, 300)),
		replayPermille: of("replay", random.between(5, 150)),
		replayMsMax: random.between(500, 8000),
		strayPermille: of("replay from elsewhere", random.between(5, 150)),
		corruptPermille: of("corrupt", random.between(5, 60)),
		delayMsMax: faults.includes("delay") ? longest : 3,
	};
}

/** One seed in six begins just below the point where a number of 31 or 32 bits would overflow. */
function drawStart(random: Random): Start {
	const near = () => {
		const edge = EDGES[random.below(2)] - random.between(1, 120);
		return random.chance(600) ? edge : 0;
	};
	const isOld = random.chance(170);
	const index = near();
	const revision = near();
	const clockMs = near();
	// The last term is 2^32 - 1, and nothing works after it, so only 2^31 is tested as an edge.
	const term = random.chance(600) ? EDGES[0] - random.between(1, 20) : 0;
	const hardStateWrites = random.chance(500) ? random.below(80) : 0;
	if (!isOld) return { index: 0, term: 0, revision: 0, clockMs: 0, hardStateWrites };
	return {
		index,
		hardStateWrites,
		clockMs: clockMs * random.below(2),
		term: index === 0 ? 0 : term,
		revision: Math.min(revision, index),
	};
}
