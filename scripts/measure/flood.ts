/**
 * `npm run check -- flood`: measures the clients' throughput while each of five emulated boards is flooded with datagrams that
 * it must drop. Slices of time with and without the flood alternate, so that both are measured on the same machine in
 * the same run. The exit code is 0 only if each kind of flood leaves clients enough.
 */

import { expect, pause } from "../../host/emulator/expect.ts";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import { type Boards, type Statuses, withBoards } from "../harness/boards/boards.ts";
import { Flooder } from "../harness/boards/flooder.ts";
import { FLOOD_KINDS, type FloodKind, junkFor } from "../harness/boards/junk.ts";
import { runProgram, type Say } from "../harness/boards/program.ts";
import { type Recorded, recordDatagrams } from "../harness/boards/recorded.ts";
import { Writers } from "../harness/boards/writers.ts";

interface FloodOptions {
	readonly kind?: readonly FloodKind[];
	/** Datagrams per second to each board. */
	readonly rate: number;
	/** Number of slices with the flood, and as many without, for each kind. */
	readonly slices: number;
	/** Length of each slice. */
	readonly seconds: number;
}

/** The smallest share of their normal throughput that clients must keep during a flood. */
const RATIO_MIN = 1 / 3;
const WRITERS = 8;
const RECORD_MS = 1500;
const SEED = 1;
/** Number of different datagrams, which are sent again and again. */
const DATAGRAMS = 400;
/** Writes that are in flight when the flood begins or ends belong to neither slice. */
const BETWEEN_MS = 300;

/** @throws Unmet if a write is lost */
export async function measureFlood(boards: Boards, options: FloodOptions, say: Say) {
	await boards.leader(MEMBERS);
	const flooder = await Flooder.start();
	try {
		const writers = await Writers.open(boards, "f", WRITERS);
		writers.start();
		const recorded = await recordDatagrams(boards, RECORD_MS);
		const kinds = [];
		for (const kind of options.kind ?? FLOOD_KINDS) {
			const report = await measureKind(kind, options, boards, flooder, writers, recorded);
			const { dropped, electionsBegun, flooded, quiet, ratio, received, sentPerSecond } = report;
			say(
				`  ${kind.padEnd(14)} ${quiet} writes a second without, ${flooded} with: ${ratio.toFixed(3)} (${sentPerSecond} datagrams a second to each board; ${received} reached a node, ${dropped} dropped there, ${electionsBegun} elections begun)`,
			);
			kinds.push(report);
		}
		await writers.stop();
		await writers.readBack();
		return { kinds };
	} finally {
		flooder.close();
	}
}

async function measureKind(
	kind: FloodKind,
	options: FloodOptions,
	boards: Boards,
	flooder: Flooder,
	writers: Writers,
	recorded: readonly Recorded[],
) {
	const { clusterHigh, clusterLow, members } = boards.cluster.state();
	const source = { clusterHigh, clusterLow, recorded, seed: SEED };
	const targets = members.map(({ id, incarnation, port }) => ({
		port,
		datagrams: junkFor(kind, { id, incarnation }, source, DATAGRAMS),
	}));
	const quiet: number[] = [];
	const flooded: number[] = [];
	let sent = 0;
	let floodMs = 0;
	const before = totals(await boards.statuses(MEMBERS));
	for (let slice = 0; slice < options.slices; slice++) {
		quiet.push(await writesPerSecond(writers, options.seconds));
		const startMs = performance.now();
		flooder.begin({ perSecond: options.rate, targets });
		await pause(BETWEEN_MS);
		flooded.push(await writesPerSecond(writers, options.seconds));
		sent += await flooder.end();
		floodMs += performance.now() - startMs;
		await pause(BETWEEN_MS);
	}
	const after = totals(await boards.statuses(MEMBERS));
	const [one, other] = [median(quiet), median(flooded)];
	return {
		kind,
		/** Writes per second, as the median of the slices, and the ratio of the two. */
		quiet: Math.round(one),
		flooded: Math.round(other),
		ratio: Math.round((other / one) * 1000) / 1000,
		/** The datagrams that were really sent, per second for each board. */
		sentPerSecond: Math.round((sent / targets.length / floodMs) * 1000),
		/** For all boards during the floods: datagrams that reached the node, and datagrams that it dropped. */
		received: after.received - before.received,
		dropped: after.dropped - before.dropped,
		electionsBegun: after.electionsBegun - before.electionsBegun,
	};
}

async function writesPerSecond(writers: Writers, seconds: number): Promise<number> {
	const before = writers.acknowledged;
	const startMs = performance.now();
	await pause(seconds * 1000);
	writers.check();
	return ((writers.acknowledged - before) / (performance.now() - startMs)) * 1000;
}

function totals(statuses: Statuses) {
	const of = (name: string) => [...statuses.values()].reduce((total, status) => total + Number(status[name]), 0);
	return { received: of("datagramsReceived"), dropped: of("datagramsDropped"), electionsBegun: of("electionsBegun") };
}

function median(values: readonly number[]): number {
	const sorted = [...values].sort((one, other) => one - other);
	const middle = sorted.length >> 1;
	return sorted.length % 2 === 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
}

if (import.meta.main) {
	const command = npmCommand(
		"check -- flood",
		"Floods five emulated boards with datagrams that they must drop, and measures the throughput of clients.",
	)
		.option("--rate <n>", "datagrams per second to each board", integer(1, 100_000), 2000)
		.option("--slices <n>", "number of time slices with the flood, and as many without", integer(1, 1000), 5)
		.option("--seconds <n>", "length of each slice", integer(1, 600), 3)
		.option("--kind <kinds...>", `only these kinds of ${FLOOD_KINDS.join(", ")}`);
	await runProgram<FloodOptions>(command, (options, say) =>
		withBoards("flood", async (boards) => {
			const report = await measureFlood(boards, options, say);
			const worst = Math.min(...report.kinds.map(({ ratio }) => ratio));
			expect(worst >= RATIO_MIN, `at least ${RATIO_MIN.toFixed(3)} of the throughput with each kind`, worst.toFixed(3));
			return report;
		}),
	);
}
