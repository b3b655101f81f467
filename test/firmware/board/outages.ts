/** Outages of the router under examples/pump, on the realistic radio. Each throws if two pumps run at once. */
import { Boards, type BoardsOptions, type Programs, programsOf } from "../../../host/testing/boards.ts";
import { TICK_MS } from "../../../host/testing/esp32/air.ts";
import { ROUTER_OUTAGE } from "../../../host/testing/faults/kinds.ts";
import { run } from "../../../host/testing/faults/run.ts";
import { Random } from "../../../sim/random.ts";

const PIN = 4;
const MEETING_CHANNEL = 6;
/** Of each of two boards, so that 5 % of the datagrams and frames between them are lost. */
const LINK = Object.freeze({ loss: 1 - Math.sqrt(1 - 0.05) });
const MINUTE_MS = 60_000;
/** A stop that the last join has caused shows within a lease. */
const AFTER_MS = 5000;
const PUMP = Object.freeze({
	program: new URL("../../../examples/pump/main.js", import.meta.url),
	radio: "realistic",
	rule: (boards: Boards) => boards.high(PIN).length <= 1,
});
/** Like a laptop, a client board has only UDP. */
const SENSOR = Object.freeze({ program: new URL("../../../examples/sensor/main.js", import.meta.url) });

export interface Setup {
	readonly seed: number;
	readonly boards: number;
	/** By default true. */
	readonly hasSpare?: boolean;
	/** The router's first channel. By default the meeting channel. */
	readonly channel?: number;
	/** The time between two writes of each board. By default the boards only renew their leases. */
	readonly writeMs?: number;
	/** How much later than the others one board notices the outage. The seed chooses the board. */
	readonly lateMs?: number;
}

let programs: Promise<Programs> | undefined;

function compiled(): Promise<Programs> {
	return (programs ??= programsOf({ ...PUMP, clients: SENSOR }));
}

export function otherChannel(seed: number): number {
	return 1 + ((MEETING_CHANNEL + (seed % 12)) % 13);
}

function pumps(boards: Boards): boolean {
	return boards.high(PIN).length === 1;
}

export function haveJoined({ all }: Boards): boolean {
	return all.every(({ chip }) => !chip.isOn || (chip.address !== "" && chip.radio.association.isServed));
}

/** A cluster whose pump runs, with a stopwatch for the time without a pump. */
export class Site {
	readonly boards: Boards;
	stoppedMs = 0;
	private readonly writeMs: number;
	/** By board: the time of its next write. */
	private readonly dueMs: number[];

	private constructor(boards: Boards, writeMs: number, random: Random) {
		this.boards = boards;
		this.writeMs = writeMs;
		this.dueMs = boards.all.map(() => boards.nowMs + (writeMs > 0 ? random.below(writeMs) : Infinity));
	}

	static async start({ channel, hasSpare = true, writeMs = 0, ...options }: Setup): Promise<Site> {
		const spare = hasSpare ? { spareChannel: MEETING_CHANNEL } : {};
		const boards = new Boards({ ...PUMP, ...options, ...spare, clients: SENSOR }, await compiled());
		boards.setWifi(true, channel);
		await boards.adoptClients();
		boards.clients[0].cutPower();
		for (const board of boards.all) board.setLink(LINK);
		await boards.until(pumps);
		const random = new Random(options.seed);
		await boards.advance(random.between(2000, 12_000));
		const site = new Site(boards, writeMs, random);
		if (writeMs > 0) await site.pass(2 * writeMs);
		return site;
	}

	private writeWhatIsDue(): void {
		const { all, nowMs } = this.boards;
		for (const [index, board] of all.entries()) {
			if (!board.isOn || nowMs < this.dueMs[index]) continue;
			this.dueMs[index] = nowMs + this.writeMs;
			// These writes are only load, so they may fail.
			board.cluster.put(`level/${board.id}`, String(nowMs)).catch(() => {});
		}
	}

	async pass(milliseconds: number): Promise<void> {
		const endMs = this.boards.nowMs + milliseconds;
		await this.time(({ nowMs }) => nowMs >= endMs, Infinity);
	}

	/** @returns the time until the condition holds @throws if that is longer than `withinMs` */
	async time(condition: (boards: Boards) => boolean, withinMs = MINUTE_MS): Promise<number> {
		const { boards } = this;
		const startMs = boards.nowMs;
		const isDone = () => {
			this.writeWhatIsDue();
			if (!pumps(boards)) this.stoppedMs += TICK_MS;
			return condition(boards);
		};
		if (!(await boards.pass(isDone, withinMs))) throw new Error(`not within ${withinMs} ms: ${condition}`);
		return boards.nowMs - startMs;
	}

	/** Switches the router on. @returns the time until all boards have joined it */
	restore(channel?: number): Promise<number> {
		this.boards.setWifi(true, channel);
		return this.time(haveJoined);
	}

	/** Switches the client on. @returns the time until it has written */
	write(): Promise<number> {
		const [client] = this.boards.clients;
		client.powerOn();
		return this.time(({ all }) => all.some((one) => one.isOn && one.cluster.get(`sensors/${client.id}`) !== undefined));
	}
}

/** Switches the router off for a time. @param channel on which it returns; by default the same */
export async function outage({ lateMs = 0, ...setup }: Setup, channel?: number, offMs = MINUTE_MS) {
	const site = await Site.start(setup);
	site.boards.all[setup.seed % setup.boards].chip.radio.association.lateMs = lateMs;
	site.boards.setWifi(false);
	await site.pass(offMs);
	const joinMs = await site.restore(channel);
	await site.pass(AFTER_MS);
	await site.time(pumps);
	return { stoppedMs: site.stoppedMs, joinMs };
}

/** All boards boot without a router, and then the holder dies. At last the router returns on another channel. */
export async function powerCut(setup: Setup) {
	const site = await Site.start(setup);
	const { boards } = site;
	boards.setWifi(false);
	for (const board of boards.all) board.powerOn();
	const startMs = await site.time(pumps);
	await site.pass(new Random(setup.seed).below(10_000));
	await site.time(pumps);
	const [holder] = boards.high(PIN);
	holder.cutPower();
	const takeoverMs = await site.time(pumps);
	holder.powerOn();
	await site.pass(AFTER_MS);
	return { startMs, takeoverMs, joinMs: await site.restore(otherChannel(setup.seed)), writeMs: await site.write() };
}

/** One fault of the router from `tryFaults`. With an odd seed, only some boards have the spare path. */
export async function randomFault(setup: Setup) {
	const random = new Random(setup.seed);
	const without = setup.seed % 2 === 0 ? 0 : random.between(1, setup.boards - 1);
	const wire: BoardsOptions["wire"] = (board) => {
		if (board.id <= without) board.chip.nvs.delete("spare");
		board.setLink(LINK);
	};
	const options = { ...PUMP, ...setup, spareChannel: random.chance(500) ? MEETING_CHANNEL : 1, wire, goal: pumps };
	const { failure } = await run(options, await compiled(), () => [
		{ fault: ({ boards }) => boards.until(pumps), seed: 0, isExtra: false },
		{ fault: ROUTER_OUTAGE, seed: random.next(), isExtra: false },
	]);
	if (failure) throw failure.error;
}
