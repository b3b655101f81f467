/** How soon a job moves on simulated boards, and how often it stops without need. */
import type { Board, Boards } from "../../../host/exports/testing.ts";
import { addressNumber } from "../../../platform/node/drivers/network.ts";
import { Random } from "../../../sim/random.ts";
import { format } from "../../site/run.ts";
import type { Release } from "../../stored/releases.ts";
import { checkOut } from "../builds.ts";
import { startBoards } from "../site.ts";
import { leads, optionsOf, type Terms } from "./site.ts";

const SETTLE_MS = 5000;
const PIN = 5;
const SLOW_WRITE_MS = 1000;

export interface Setup {
	readonly terms: Terms;
	readonly boards: number;
	readonly seed: number;
	/** Each board also holds a job of its own. */
	readonly isBusy?: boolean;
	/** Its code runs in place of today's. */
	readonly release?: Release | undefined;
}

const holds = (board: Board) => board.pin(PIN) === 1;

/** @returns boards whose pump runs, at a random time between two renewals. `notes.stops` counts how often it goes off */
async function settled({ boards: count, isBusy, release, seed, terms }: Setup): Promise<Boards> {
	let [running, stops] = [0, 0];
	const rule = ({ all, notes }: Boards) => {
		const now = all.filter(holds).length;
		if (now < running) stops++;
		[running, notes["stops"]] = [now, stops];
		return now <= 1;
	};
	const wire = (board: Board) => {
		if (release === undefined) return;
		board.sources = checkOut(release.commit);
		format(board, release.level);
	};
	const boards = await startBoards(
		({ Cluster }, id) => {
			const cluster = new Cluster();
			for (const [at, name] of (isBusy ? ["pump", `own${id}`] : ["pump"]).entries())
				cluster
					.lead(name, optionsOf(terms))
					.output(PIN + at)
					.write(1);
		},
		{ boards: count, seed, rule, wire },
	);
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

/** @returns true if the job runs on although its board is cut off for this long */
export async function survivesSilence(setup: Setup, silenceMs: number): Promise<boolean> {
	const boards = await settled(setup);
	const holder = boards.all.find(holds) as Board;
	holder.setLink({ isDeaf: true, isMute: true });
	await boards.advance(silenceMs);
	boards.heal();
	await boards.advance(SETTLE_MS);
	return boards.notes["stops"] === 0;
}

/** Loses 5 % of the datagrams, and makes each erase take 400 ms. */
function worsen(boards: Boards, seed: number): void {
	lose(boards, seed, { percent: 5 });
	for (const { chip } of boards.all) chip.flash.eraseMs = 400;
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
	const term = () => boards.all[0].member?.raft.term ?? 0;
	const firstTerm = term();
	worsen(boards, setup.seed);
	for (let write = 0; write < 360 * hours; write++) {
		boards.all[write % setup.boards].cluster.put("reading", String(write).padEnd(100));
		await boards.advance(10_000);
	}
	return { stops: boards.notes["stops"], elections: term() - firstTerm };
}

/** A share of the datagrams that is lost, each by itself or in bursts. */
export interface Loss {
	readonly percent: number;
	/** The mean time for which a board's link loses everything. */
	readonly burstMs?: number;
}

/** @returns a function that says whether a link is in a burst. The lengths of bursts and pauses are exponential */
function bursts(random: Random, percent: number, burstMs: number): (nowMs: number) => boolean {
	let [isBurst, untilMs] = [true, 0];
	return (nowMs) => {
		while (nowMs >= untilMs) {
			isBurst = !isBurst;
			const meanMs = isBurst ? burstMs : (burstMs * (100 - percent)) / percent;
			untilMs -= meanMs * Math.log((random.next() + 1) / 2 ** 32);
		}
		return isBurst;
	};
}

function lose({ all, network }: Boards, seed: number, { burstMs, percent }: Loss): void {
	const random = new Random(seed);
	const send = network.send.bind(network);
	// A datagram crosses the links of two boards. Each link draws by itself, so a seed gives every release the same bursts.
	const links = new Map(
		all.map(({ chip }) => [addressNumber(chip.address), bursts(new Random(random.next()), percent / 2, burstMs ?? 0)]),
	);
	const startMs = network.nowMs;
	const isDown = (address: number) => links.get(address)?.(network.nowMs - startMs);
	network.send = (datagram) => {
		if (!(burstMs ? isDown(datagram.from) || isDown(datagram.to) : random.chance(10 * percent))) send(datagram);
	};
}

/** Runs the job on lossy Wi-Fi, with a chip's usual flash times and one write a second. No board fails. */
export async function lossyHours(setup: Setup, loss: Loss, hours: number) {
	const boards = await settled(setup);
	const term = () => Math.max(...boards.all.map((board) => board.member?.raft.term ?? 0));
	const firstTerm = term();
	let slowWrites = 0;
	lose(boards, setup.seed, loss);
	for (let write = 0; write < 3600 * hours; write++) {
		let isDone = false;
		boards.all[write % setup.boards].cluster.put("reading", String(write)).then(
			() => (isDone = true),
			() => {},
		);
		await boards.advance(SLOW_WRITE_MS);
		if (!isDone) slowWrites++;
	}
	return { stops: boards.notes["stops"] as number, terms: term() - firstTerm, slowWrites };
}

/**
 * Kills the Raft leader of five boards, of which each other one renews so many leases.
 * @param hasRouter if false, the boards have only the spare path
 * @returns the time until the next leader
 */
export async function electionMs(seed: number, leasesEach: number, hasRouter: boolean): Promise<number> {
	const options = { boards: 5, seed, key: true, spareChannel: 6 };
	const boards = await startBoards(({ Cluster }) => new Cluster(), options);
	await boards.advance(3 * SETTLE_MS);
	boards.setWifi(hasRouter);
	await boards.advance(2 * SETTLE_MS);
	const leader = boards.all.find(leads) as Board;
	// Jobs with one name cannot share a lease.
	for (const board of boards.all.filter((one) => one !== leader))
		for (let at = 0; at < leasesEach; at++) board.cluster.lead(`own${board.id}`, { seconds: 3 });
	await boards.until(() => leader.member?.store.leases.count === 4 * leasesEach);
	await boards.advance(2000 + new Random(seed).below(1000));
	const startMs = boards.nowMs;
	boards.all.find(leads)?.cutPower();
	await boards.until(({ all }) => all.some(leads));
	return boards.nowMs - startMs;
}
