/** The faults of `tryFaults`. Each does something to the boards, and lets time pass. */
import type { Random } from "../../../sim/random.ts";
import type { Board } from "../board.ts";
import { seconds } from "./duration.ts";
import { LEASE_MS, type Stage } from "./stage.ts";

export type Fault = (stage: Stage, random: Random) => Promise<void>;

/** A call of `Cluster` gives up after 10 s. */
const CALL_MS = 10_500;
/** How long the other boards may need to take over after a lease has ended, if they must elect a leader first. */
const TAKEOVER_MS = 6000;

function some({ boards }: Stage, random: Random): Board[] {
	return random.shuffle([...boards.all]).slice(0, random.between(1, Math.ceil(boards.all.length / 2)));
}

function named(...boards: Board[]): string {
	return `board ${boards.map(({ id }) => id).join(", ")}`;
}

/**
 * Makes a fault that often still lasts when the next fault begins.
 * @param begin starts the fault, and returns its description
 */
function lasting(begin: (stage: Stage, random: Random) => string): Fault {
	return async (stage, random) => {
		const pause = () => stage.pass(random.chance(250) ? stage.goalMs + 1000 : random.below(6000));
		stage.record(begin(stage, random));
		await pause();
		if (random.chance(400)) return;
		stage.repair();
		await pause();
	};
}

export function leaseOf({ jobs }: Board): number {
	return Math.max(LEASE_MS, ...jobs.values());
}

/** A duration after which the board still has its lease, although it may have stopped its job. */
function underLease(leaseMs: number, random: Random): number {
	return leaseMs - random.between(500, 2000);
}

/** A duration after which another board has taken the job. */
export function overLease(leaseMs: number, random: Random): number {
	return leaseMs + TAKEOVER_MS + random.below(3000);
}

function aroundLease(leaseMs: number, random: Random): number {
	return random.chance(300) ? underLease(leaseMs, random) : leaseMs + random.below(TAKEOVER_MS + 3000);
}

/**
 * Lets a fault that has just begun last for a time, and repairs it.
 * @param board null for a fault of the whole site
 */
export async function strike(stage: Stage, board: Board | null, text: string, durationMs: number): Promise<void> {
	stage.record(`${board ? `${named(board)}: ` : ""}${text} for ${seconds(durationMs)}`);
	await stage.pass(durationMs);
	stage.repair();
}

/**
 * Makes a fault that hits the holder of a job, and is repaired after a while.
 * @param begin starts the fault, and returns its description
 */
function aimed(begin: (board: Board, stage: Stage, random: Random) => string, durationOf = aroundLease): Fault {
	return async (stage, random) => {
		const { board, leaseMs } = await stage.leader(random);
		const durationMs = durationOf(leaseMs, random);
		await strike(stage, board, begin(board, stage, random), durationMs);
		await stage.pass(random.below(3000));
	};
}

export function powerCut(board: Board): string {
	board.cutPower();
	return "the power fails";
}

export function cutOff(board: Board, { boards }: Stage): string {
	boards.split(board);
	return "cut off from the others";
}

/**
 * @param outcome "" for the moment at which a write begins, or "done"
 * @returns a fault that hits the next board that writes. Without a write it does nothing
 */
function atWrite(outcome: string, hit: (board: Board) => string, durationMs: number): Fault {
	return async (stage, random) => {
		const { hooks } = stage.boards;
		// Skip each board's first write. It may have to open a session first, and then the fault would miss the write
		// itself.
		const writers = new Set<Board>();
		let isHit = false;
		await stage.leader(random);
		hooks.onWrite = (board, reached) => {
			if (reached === "done") writers.add(board);
			if (isHit || reached !== outcome || !writers.has(board)) return;
			isHit = true;
			stage.record(`${named(board)}: ${hit(board)}`);
		};
		await stage.pass(CALL_MS, () => isHit);
		hooks.onWrite = () => {};
		if (isHit) await stage.pass(durationMs);
		stage.repair();
	};
}

const pauseLeader: Fault = async (stage, random) => {
	const { board, leaseMs } = await stage.leader(random);
	const durationMs = Math.min(aroundLease(leaseMs, random), stage.pauseMs);
	stage.record(`${named(board)}: its script is held up for ${seconds(durationMs)}`);
	board.pause(durationMs);
	await stage.pass(durationMs + random.below(3000));
};

const brownOuts: Fault = async (stage, random) => {
	const { board } = await stage.leader(random);
	const boots = random.between(2, 5);
	for (let boot = 1; boot <= boots; boot++) {
		stage.record(`${named(board)}: a brown-out restarts it`);
		board.powerOn();
		await stage.pass(random.between(100, 4000));
	}
};

/** Every run includes this fault, because it finds the most mistakes. */
export const TAKEOVER: Fault = aimed(cutOff, overLease);

/** Every run with a workload includes this fault, because few others make a call end with OUTCOME_UNKNOWN. */
export const LOST_ANSWER: Fault = atWrite(
	"",
	(board) => {
		board.setLink({ isDeaf: true });
		return "its radio turns deaf as it begins a write";
	},
	CALL_MS,
);

export const KINDS: readonly Fault[] = [
	aimed(cutOff, underLease),
	aimed(cutOff),
	aimed(powerCut),
	aimed((board, _, random) => {
		const isDeaf = random.chance(500);
		board.setLink({ isDeaf, isMute: !isDeaf });
		return isDeaf ? "its radio is deaf" : "nothing that it sends arrives";
	}),
	aimed((board, _, random) => {
		const [delayMs, percent] = [random.between(50, 800), random.below(50)];
		board.setLink({ delayMs, loss: percent / 100 });
		return `its link has ${delayMs} ms of delay and ${percent} % of loss`;
	}),
	pauseLeader,
	brownOuts,
	LOST_ANSWER,
	atWrite(
		"done",
		(board) => {
			board.cutPower();
			return "the power fails right after a write";
		},
		1000,
	),
	lasting((stage, random) => {
		const chosen = some(stage, random);
		for (const board of chosen) board.cutPower();
		return `${named(...chosen)}: the power fails`;
	}),
	lasting((stage, random) => {
		const chosen = some(stage, random);
		for (const { chip } of chosen) chip.writesLeft = random.below(4);
		return `${named(...chosen)}: the power will fail during a write to flash`;
	}),
	lasting((stage, random) => {
		const chosen = some(stage, random);
		stage.boards.split(...chosen);
		return `${named(...chosen)}: split from the others`;
	}),
	lasting(({ boards }) => {
		for (const board of boards.all) board.powerOn();
		return "all boards restart";
	}),
	lasting(({ boards }) => {
		boards.setWifi(false);
		for (const board of boards.all) board.powerOn();
		return "all boards restart, and the network is late";
	}),
	lasting(({ boards }) => {
		boards.renumber();
		return "all boards get other addresses";
	}),
	lasting(({ boards }, random) => {
		boards.network.lossPerMille = random.between(50, 300);
		return `the network loses and delays ${boards.network.lossPerMille / 5} % of the datagrams`;
	}),
];

/** Each starts a fault of the router, and returns its description. */
const ROUTER_FAULTS: readonly ((stage: Stage, random: Random) => string)[] = [
	({ boards }) => {
		boards.setWifi(false);
		return "the router is off";
	},
	({ boards }, random) => {
		boards.setWifi(false, 1 + ((boards.network.channel + random.below(12)) % 13));
		return `the router is off, and will return on channel ${boards.network.channel}`;
	},
	({ boards }) => {
		boards.network.isolates = true;
		return "the router forwards nothing";
	},
	(stage, random) => {
		const chosen = some(stage, random);
		for (const { chip } of chosen) stage.boards.network.outOfRange.add(chip.mac);
		return `${named(...chosen)}: out of the router's range`;
	},
];

/** Every run with the realistic radio includes this fault. In half of the outages, the holder of a job fails too. */
export const ROUTER_OUTAGE: Fault = async (stage, random) => {
	stage.record(ROUTER_FAULTS[random.below(ROUTER_FAULTS.length)](stage, random));
	await stage.pass(random.below(20_000));
	const holder = stage.boards.all.find(({ jobs }) => jobs.size > 0);
	if (holder && random.chance(500)) {
		const text = (random.chance(500) ? cutOff : powerCut)(holder, stage);
		await strike(stage, holder, text, aroundLease(LEASE_MS, random));
	} else stage.repair();
	await stage.pass(random.below(6000));
};
