/**
 * Makes a minority of simulated boards sick, and checks that the others do not suffer: there are never two pumps, no time
 * without a pump is longer than the manual says, and no write of a healthy board fails. No board may see a value that
 * is older than a write that had finished before its boot.
 */
import type { Cluster } from "../../../core/application/cluster";
import type { Board } from "../../../host/testing/board";
import { Boards } from "../../../host/testing/boards";
import { Random } from "../../../sim/random";

const PIN = 4;
/** The lease, and three of the longest election timeouts. */
const GAP_MS_MAX = 12_200;
const EPISODES = 2;
const STEP_MS = 100;

/** What a sick board does besides having its link. */
interface Habit {
	readonly throwsIn?: "timer" | "onStart";
	/** The longest time between two brown-outs, or between a boot and the exception of its timer. */
	readonly lastsMs?: number;
}

type Sickness = (board: Board, random: Random) => Habit | undefined;

const link =
	(draw: (random: Random) => Parameters<Board["setLink"]>[0]): Sickness =>
	(board, random) =>
		void board.setLink(draw(random));

const SICKNESSES: Readonly<Record<string, Sickness>> = {
	slow: link((random) => ({ delayMs: random.between(50, 1500) })),
	lossy: link((random) => ({ loss: random.between(20, 90) / 100 })),
	"slow and lossy": link((random) => ({ delayMs: random.between(50, 600), loss: random.between(10, 60) / 100 })),
	deaf: link(() => ({ isDeaf: true })),
	mute: link(() => ({ isMute: true })),
	rebooting: (_, random) => ({ lastsMs: random.between(1000, 9000) }),
	crashing: (_, random) => ({ throwsIn: "timer", lastsMs: random.between(1000, 9000) }),
	"failing to start": () => ({ throwsIn: "onStart" }),
};

export interface Outcome {
	readonly longestGapMs: number;
	readonly slowestWriteMs: number;
	readonly writes: number;
}

/** @returns the board that has last said that it leads the cluster */
export function raftLeaderOf({ all }: Boards): Board {
	const termOf = ({ lines }: Board) =>
		Number(
			lines
				.filter((line) => line.startsWith("leads term"))
				.at(-1)
				?.match(/term (\d+)/)?.[1] ?? 0,
		);
	return all.reduce((best, board) => (termOf(board) > termOf(best) ? board : best));
}

class Site {
	longestGapMs = 0;
	slowestWriteMs = 0;
	writes = 0;
	readonly story: string[] = [];
	boards!: Boards;
	readonly #random: Random;
	/** By sick board: its habit, and when that strikes next. */
	readonly #sick = new Map<Board, Habit & { dueMs: number }>();
	/** By key: the highest value whose write has finished. The values of a key rise. */
	readonly #finished = new Map<string, number>();
	#pumpedMs = 0;
	#failure = "";

	constructor(random: Random) {
		this.#random = random;
	}

	/** The stand-in `health` for one boot of a board. */
	healthOf(board: Board): object {
		const finished = new Map(this.#finished);
		const checkValue = (key: string, value = "0") => {
			if (Number(value) < (finished.get(key) ?? 0))
				this.#failure ||= `board ${board.id} sees ${key} = ${value}, which was ${finished.get(key)} before its boot`;
		};
		return {
			checkValue,
			checkCopy(cluster: Cluster) {
				for (const key of finished.keys()) checkValue(key, cluster.get(key));
				for (const [key, value] of cluster.list("sensor/")) checkValue(key, value);
			},
			check: (place: string) => {
				const habit = this.#sick.get(board);
				if (habit?.throwsIn === place && this.#strikes(habit)) throw new Error("sick");
			},
		};
	}

	async episode(): Promise<void> {
		const { boards } = this;
		const random = this.#random;
		this.#pumpedMs = boards.nowMs;
		await boards.until(() => boards.all.every(({ cluster }) => cluster.isReady));
		await this.#pass(random.between(1000, 4000), []);
		// Most often the sickness hits where it hurts.
		const aimed = random.shuffle([...boards.high(PIN), raftLeaderOf(boards)]).filter(() => random.chance(750));
		const order = [...new Set([...aimed, ...random.shuffle([...boards.all])])];
		const count = random.chance(700) ? (order.length - 1) >> 1 : 1;
		for (const board of order.slice(0, count)) this.#sicken(board);
		await this.#pass(random.between(25_000, 35_000), order.slice(count));
		boards.heal();
		for (const [board, { throwsIn }] of this.#sick) if (throwsIn !== undefined) board.powerOn();
		this.#sick.clear();
		await this.#pass(3000, order.slice(count));
		await this.#pass(2000, []);
	}

	/** Lets a board miss writes while it has no power, and then catch up over a slow link. */
	async lateBoot(): Promise<void> {
		const random = this.#random;
		const [late, ...others] = random.shuffle([...this.boards.all]);
		late.cutPower();
		await this.#pass(random.between(3000, 15_000), others);
		late.setLink({ delayMs: random.between(0, 200) });
		late.powerOn();
		await this.#pass(5000, []);
		await this.boards.until(() => late.cluster.isReady);
		await this.#pass(STEP_MS, []);
	}

	#sicken(board: Board): void {
		const [[name, begin]] = this.#random.shuffle(Object.entries(SICKNESSES));
		const habit = begin(board, this.#random);
		this.#sick.set(board, { ...habit, dueMs: 0 });
		const details = JSON.stringify(habit ?? this.boards.network.links.get(board));
		this.story.push(`${this.boards.nowMs} ms: board ${board.id} is ${name}: ${details}`);
	}

	#strikes(habit: Habit & { dueMs: number }): boolean {
		if (this.boards.nowMs < habit.dueMs) return false;
		const { lastsMs = 0 } = habit;
		habit.dueMs = this.boards.nowMs + this.#random.between(lastsMs >> 1, lastsMs);
		return true;
	}

	async #pass(milliseconds: number, writers: readonly Board[]): Promise<void> {
		const { boards } = this;
		for (const endMs = boards.nowMs + milliseconds; boards.nowMs < endMs; await boards.advance(STEP_MS)) {
			for (const [board, habit] of this.#sick)
				if (habit.lastsMs && !habit.throwsIn && this.#strikes(habit)) board.powerOn();
			if (writers.length > 0 && this.#random.chance(100)) this.#write(writers[this.#random.below(writers.length)]);
			if (boards.high(PIN).length > 0) this.#pumpedMs = boards.nowMs;
			this.longestGapMs = Math.max(this.longestGapMs, boards.nowMs - this.#pumpedMs);
			if (this.longestGapMs > GAP_MS_MAX) this.#failure ||= `there is no pump since ${this.#pumpedMs} ms`;
			if (this.#failure !== "") throw new Error(this.#failure);
		}
	}

	#write(board: Board): void {
		const { boards } = this;
		const startMs = boards.nowMs;
		this.writes++;
		const key = `sensor/${board.id}`;
		board.cluster.put(key, String(startMs)).then(
			() => {
				this.slowestWriteMs = Math.max(this.slowestWriteMs, boards.nowMs - startMs);
				this.#finished.set(key, startMs);
			},
			(error) => (this.#failure ||= `the write of board ${board.id} at ${startMs} ms has failed: ${error.message}`),
		);
	}
}

/** Every fourth seed has three boards, and the others five. @throws Error with the sicknesses of a run that fails */
export async function trySickBoards(seed: number, log?: (line: string) => void): Promise<Outcome> {
	const site = new Site(new Random(~seed));
	site.boards = await Boards.start({
		program: new URL("./pump.js", import.meta.url),
		boards: seed % 4 === 0 ? 3 : 5,
		seed,
		rule: (boards) => boards.high(PIN).length <= 1,
		modules: { health: (board) => site.healthOf(board) },
		expectedErrors: /sick/,
		...(log && { log }),
	});
	try {
		await site.boards.until((boards) => boards.high(PIN).length === 1);
		for (let episode = 0; episode < EPISODES; episode++) await site.episode();
		await site.lateBoot();
	} catch (cause) {
		throw new Error([`seed ${seed}: ${(cause as Error).message}`, ...site.story].join("\n  "), { cause });
	}
	return site;
}
