/** How soon a job moves on simulated boards, and how often it stops without need. */
import type { Board, Boards } from "../../../host/exports/testing";
import { Random } from "../../../sim/random";
import { startBoards } from "../behaviour/site";
import type { Release } from "../released";
import { leads, memberOf, type Terms } from "./site";

const SETTLE_MS = 5000;

export interface Setup {
	readonly terms: Terms;
	readonly boards: number;
	readonly seed: number;
	/** Each board also holds a job of its own. */
	readonly isBusy?: boolean;
	readonly release?: Release | undefined;
}

const holds = (board: Board) => board.jobs.has("pump");

/** @returns boards whose pump runs, at a random time between two renewals. `notes.stops` counts the calls of `onStop` */
async function settled({ boards: count, isBusy, release, seed, terms }: Setup): Promise<Boards> {
	const boards: Boards = await startBoards(
		release,
		({ Cluster }, id) => {
			const cluster = new Cluster();
			const options = { ...terms, onStart() {}, onStop: () => boards.notes["stops"]++ };
			for (const name of isBusy ? ["pump", `own${id}`] : ["pump"]) cluster.lead(name, options);
		},
		{ boards: count, seed, rule: ({ all }) => all.filter(holds).length <= 1 },
	);
	boards.notes["stops"] = 0;
	await boards.until(({ all }) => all.some(holds));
	await boards.advance(SETTLE_MS + new Random(seed).below(3000));
	return boards;
}

/** @returns the time from the holder's death to the next holder */
export async function takeoverMs(setup: Setup): Promise<number> {
	const boards = await settled(setup);
	const startMs = boards.nowMs;
	boards.all.find(holds)?.cutPower();
	await boards.until(({ all }) => all.some(holds));
	return boards.nowMs - startMs;
}

/** Loses 5 % of the datagrams, and makes each erase take 400 ms. */
function worsen({ all, network }: Boards, seed: number): void {
	const random = new Random(seed);
	const send = network.send.bind(network);
	network.send = (datagram) => void (random.chance(50) || send(datagram));
	for (const { chip } of all) chip.flash.eraseMs = 400;
}

/** @returns true if the job runs on when another board dies: the Raft leader, unless that is the holder */
export async function survivesDeath(setup: Setup, isBadSite: boolean): Promise<boolean> {
	const boards = await settled(setup);
	if (isBadSite) worsen(boards, setup.seed);
	await boards.advance(1000);
	const others = boards.all.filter((board) => !holds(board));
	(others.find(leads) ?? others[0]).cutPower();
	await boards.advance(SETTLE_MS);
	return boards.notes["stops"] === 0;
}

/** Runs the job on a bad site. A write every ten seconds makes the boards erase. */
export async function badHours(setup: Setup, hours: number): Promise<{ stops: number; elections: number }> {
	const boards = await settled(setup);
	const term = () => memberOf(boards.all[0])?.raft.term ?? 0;
	const firstTerm = term();
	worsen(boards, setup.seed);
	for (let write = 0; write < 360 * hours; write++) {
		boards.all[write % setup.boards].cluster.put("reading", String(write).padEnd(100));
		await boards.advance(10_000);
	}
	return { stops: boards.notes["stops"], elections: term() - firstTerm };
}
