/** The boards get datagrams that they must drop, and must serve their clients meanwhile. */
import { FIRST_TICKET, TICKET } from "../../../core/secure/client-frames.ts";
import { AUTHENTICATED } from "../../../core/secure/handshake.ts";
import { dropsOf } from "../../../host/admin/drops.ts";
import { expect, pause } from "../../../host/emulator/expect.ts";
import { MEMBERS } from "../../../host/emulator/local-cluster.ts";
import type { Boards } from "../../harness/boards/boards.ts";
import { Flooder } from "../../harness/boards/flooder.ts";
import { recordDatagrams } from "../../harness/boards/recorded.ts";
import { forgeries, type Kind } from "./forgeries.ts";
import { FLOOD_KINDS, junkFor } from "./junk.ts";
import { type Fault, type Load, PATIENCE_MS } from "./load.ts";

/** Each kind gets `limit` datagrams to each board in each pass. */
interface Size {
	readonly perSecond: number;
	readonly limit: number;
	readonly passes: number;
}

/** A computer's speed drifts by a third within seconds, so the kinds alternate. Each turn is long enough for an election. */
const FULL: Size = { perSecond: 2000, limit: 5000, passes: 4 };
const BRIEF_JUNK: Size = { perSecond: 2000, limit: 2000, passes: 1 };
const BRIEF_FORGERIES: Size = { perSecond: 400, limit: 600, passes: 1 };
/** The share of their throughput that clients must keep under each kind. */
const SHARE_MIN = { junk: 1 / 3, forgeries: 1 / 2 };
/** The time without a flood before each turn. */
const QUIET_MS = 500;
const RECORD_MS = 1500;
const JUNK_DATAGRAMS = 400;

/** @returns sums over all boards: what a forgery must not change, and dropped datagrams, also by reason */
async function countersOf(boards: Boards) {
	const statuses = [...(await boards.statuses(MEMBERS)).values()];
	const sum = (name: string) => statuses.reduce((total, status) => total + status[name], 0);
	const reasons: Record<string, number> = {};
	for (const [reason, count] of statuses.flatMap(dropsOf)) reasons[reason] = (reasons[reason] ?? 0) + count;
	const calm = ["bootEpoch", "electionsBegun", "term", "addressMoves"].map((name) => `${name} ${sum(name)}`).join(", ");
	return { calm, dropped: sum("datagramsDropped"), reasons, term: statuses[0].term, last: statuses[0].lastIndex };
}

/** @param sendOne gets the name of a kind and the function that sends it */
async function sendAll(
	{ boards, isBrief, writers }: Load,
	{ limit, passes, perSecond }: Size,
	shareMin: number,
	kinds: () => Promise<Iterable<Kind>>,
	sendOne: (name: string, send: () => Promise<void>) => Promise<void>,
) {
	const totals = new Map<string, { writes: number; milliseconds: number }>();
	const measure = async (name: string, during: () => Promise<unknown>) => {
		const total = totals.getOrInsert(name, { writes: 0, milliseconds: 0 });
		const [before, startMs] = [writers.acknowledged, performance.now()];
		await during();
		total.writes += writers.acknowledged - before;
		total.milliseconds += performance.now() - startMs;
	};
	const flooder = await Flooder.start();
	let sent = 0;
	try {
		for (let pass = 0; pass < passes; pass++)
			for (const [name, datagramsFor] of await kinds()) {
				const targets = boards.cluster.state().members.map(({ id, port }) => ({ port, datagrams: datagramsFor(id) }));
				const run = async () => (sent += await flooder.run({ perSecond, targets, limit }));
				if (!isBrief) await measure("", () => pause(QUIET_MS));
				await sendOne(name, () => measure(name, run));
			}
	} finally {
		flooder.close();
	}
	const rates = new Map(totals.entries().map(([name, total]) => [name, (1000 * total.writes) / total.milliseconds]));
	const least = shareMin * (rates.get("") ?? 0);
	const told = Array.from(rates, ([name, rate]) => `${name || "no flood"} ${Math.round(rate)}`).join(", ");
	const isServed = rates.values().every((rate) => rate > least);
	expect(isServed, `more than ${Math.round(least)} writes a second under each kind`, told);
	return { answers: flooder.answers, sent, told: `${sent} datagrams; writes a second: ${told}` };
}

export const floodWithJunk: Fault = async (load) => {
	const { boards, isBrief, seed } = load;
	const { clusterHigh, clusterLow } = boards.cluster.state();
	const source = { clusterHigh, clusterLow, seed, recorded: await recordDatagrams(boards, RECORD_MS) };
	const statuses = await boards.statuses(MEMBERS);
	const targetOf = (id: number) => ({ id, incarnation: statuses.get(id)?.incarnation ?? 1 });
	const kinds = FLOOD_KINDS.map((kind): Kind => [kind, (id) => junkFor(kind, targetOf(id), source, JUNK_DATAGRAMS)]);
	const expectDrops = async (name: string, send: () => Promise<void>) => {
		const before = await countersOf(boards);
		await send();
		expect((await countersOf(boards)).dropped > before.dropped, `the boards to drop "${name}"`, "they dropped none");
	};
	return (await sendAll(load, isBrief ? BRIEF_JUNK : FULL, SHARE_MIN.junk, async () => kinds, expectDrops)).told;
};

/** @returns datagrams of now, and of an earlier boot of one board, with the handshakes in between */
async function recordTwoBoots({ boards }: Load) {
	const earlier = await recordDatagrams(boards, RECORD_MS);
	const id = MEMBERS.length;
	await boards.cluster.request({ command: "node", action: "kill", id });
	await boards.cluster.request({ command: "node", action: "start", id });
	const handshakes = await recordDatagrams(boards, RECORD_MS);
	await boards.leader(MEMBERS, 1, PATIENCE_MS);
	return [...earlier, ...handshakes, ...(await recordDatagrams(boards, RECORD_MS))];
}

/** No board may obey or restart, no election may begin, and the only answers are tickets and handshakes. */
export const floodWithForgeries: Fault = async (load) => {
	const { boards, isBrief } = load;
	const recorded = await recordTwoBoots(load);
	const before = await countersOf(boards);
	const kinds = () => countersOf(boards).then(({ last, term }) => forgeries(boards, recorded, term, last));
	const expectCalm = async (name: string, send: () => Promise<void>) => {
		await send();
		const { calm } = await countersOf(boards);
		expect(calm === before.calm, `no restart, election or new address under "${name}": ${before.calm}`, calm);
	};
	const size = isBrief ? BRIEF_FORGERIES : FULL;
	const { answers, sent, told } = await sendAll(load, size, SHARE_MIN.forgeries, kinds, expectCalm);
	// The recording may have caught a client's first request, whose replay gets a ticket of the other kind.
	const others = [...answers].filter(([first]) => ![TICKET, FIRST_TICKET, AUTHENTICATED].includes(first));
	expect(others.length === 0, "no other answers", `by first byte: ${JSON.stringify(others)}`);
	const { reasons } = await countersOf(boards);
	const dropped = (reason: string) => reasons[reason] - (before.reasons[reason] ?? 0);
	// At the full rate, a board's driver loses a part before the node can count it.
	const isCounted = dropped("throttled") > (isBrief ? sent / 2 : 0) && dropped("tag") > 0 && dropped("replay") > 0;
	expect(isCounted, `the boards to count ${sent} datagrams as throttled, forged or repeated`, JSON.stringify(reasons));
	return told;
};
