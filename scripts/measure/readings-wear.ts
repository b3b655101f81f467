/**
 * How long a flash lasts under `readings`. Seven boards show how often and how much they write. A single node then takes
 * such writes until its flash has gone round, because that is days of simulated time.
 */
import { Boards } from "../../host/testing/boards.ts";
import { measureWear } from "../../sim/bench/wear.ts";

const SECONDS = 270;
/** The node of the second step has keys of this length, so the rest of a key counts towards the value. */
const KEY_BYTES = 8;

/** @returns a line of JSON for each size of the partition */
export async function* measureReadingsWear(): AsyncGenerator<string> {
	const boards = await Boards.start({ program: new URL("./noisy.program.js", import.meta.url), boards: 7, key: false });
	const [board] = boards.all;
	const lastIndex = () => board.member?.raft.log.lastIndex ?? 0;
	await boards.advance(30_000);
	const before = lastIndex();
	await boards.advance(1000 * SECONDS);
	const perSecond = (lastIndex() - before) / SECONDS;
	const bytes = Math.max(...Array.from(board.cluster.list("balsa/readings/"), (pair) => pair.join("").length));
	for (const profile of ["A", "A, 1 MiB"] as const) {
		// The program's other keys fill the store, which makes each snapshot large.
		const { years } = JSON.parse(measureWear({ profile, keys: 100, valueBytes: bytes - KEY_BYTES }));
		const figures = { writes_a_second: +perSecond.toFixed(2), bytes, years: +(years / perSecond).toFixed(1) };
		yield JSON.stringify({ bench: "wear of readings on seven boards", profile, ...figures });
	}
}
