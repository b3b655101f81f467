/**
 * `npm run check -- attack`: five emulated boards with a key, and an attacker in their network who has none. He hears everything,
 * also what came before a restart, and sends it again, altered, cut or sent back, and what he makes up. The exit code is 0
 * only if no board obeys or restarts, no election begins, he gets no answer but tickets and handshakes, and clients keep their
 * share of the throughput.
 */

import { DATAGRAM_BYTES } from "../../core/limits.ts";
import { APPEND_REQUEST, COLUMNS_MAX, SNAPSHOT_REQUEST } from "../../core/raft/data/messages.ts";
import { FIRST_TICKET, TICKET } from "../../core/secure/client-frames.ts";
import { AUTHENTICATED } from "../../core/secure/handshake.ts";
import { Codec } from "../../core/wire/codec.ts";
import { Frame } from "../../core/wire/frame.ts";
import { dropsOf } from "../../host/admin/drops.ts";
import { expect, pause } from "../../host/emulator/expect.ts";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import { Random } from "../../sim/random.ts";
import { type Boards, withBoards } from "../harness/boards/boards.ts";
import { Flooder } from "../harness/boards/flooder.ts";
import { runProgram, type Say } from "../harness/boards/program.ts";
import { type Recorded, recordDatagrams } from "../harness/boards/recorded.ts";
import { Writers } from "../harness/boards/writers.ts";

interface AttackOptions {
	/** Datagrams of each kind to each board, in each round. */
	readonly count: number;
	readonly rounds: number;
	/** Percentage of their throughput that clients must keep under each kind. */
	readonly keep: number;
	/** Datagrams per second to each board. */
	readonly rate: number;
}

const WRITERS = 8;
const RECORD_MS = 1500;
/**
 * Kinds take turns of at most this time, which is enough for an election. The speed of a computer drifts by a third within
 * seconds. A kind that is sent in one piece is judged by the moment that it happens to get.
 */
const TURN_MS = 2500;
/** The time without an attack, for each kind: this share of the attack's time, and at most a second. */
const QUIET_SHARE = 0.1;
const QUIET_MS = 1000;
/** Different datagrams of a kind for each board. They are sent in random order. */
const DATAGRAMS = 1000;
const SENDER = 4;
const RECEIVER = 7;
const BODY = 10;
const SEQUENCE = 12;
const LAST_TERM = [0x1a, 0xff, 0xff, 0xff, 0xff];

/** What an attacker does with a datagram, and with another one. */
type Alter = (bytes: Uint8Array, other: Uint8Array, random: Random) => Uint8Array;

function changed(bytes: Uint8Array, change: (copy: Uint8Array) => void): Uint8Array {
	const copy = bytes.slice();
	change(copy);
	return copy;
}

/** By name. */
const KINDS: { readonly [name: string]: Alter } = {
	"sent again": (bytes) => bytes,
	"one bit changed": (bytes, _, random) =>
		changed(bytes, (copy) => (copy[random.below(copy.length)] ^= 1 << random.below(8))),
	"cut short": (bytes, _, random) => bytes.slice(0, random.between(1, bytes.length - 1)),
	"made longer": (bytes, other) => Uint8Array.of(...bytes, ...other.subarray(0, 40)),
	"sent back": (bytes) =>
		changed(bytes, (copy) => {
			copy.set(bytes.subarray(RECEIVER, RECEIVER + 3), SENDER);
			copy.set(bytes.subarray(SENDER, SENDER + 3), RECEIVER);
		}),
	"to another member": (bytes, other) => changed(bytes, (copy) => copy.set(other.subarray(RECEIVER, BODY), RECEIVER)),
	"a later number": (bytes, _, random) => changed(bytes, (copy) => (copy[SEQUENCE] = random.between(1, 255))),
	"parts of two": (bytes, other) => Uint8Array.of(...bytes.subarray(0, 16), ...other.subarray(16)),
	"another key id": (bytes, _, random) => changed(bytes, (copy) => (copy[1] = random.below(256))),
	"a handshake": (bytes, _, random) =>
		changed(bytes, (copy) => {
			copy[0] = AUTHENTICATED;
			copy[BODY] = random.below(4);
		}),
	random: (bytes, _, random) => bytes.map(() => random.below(256)),
	"a head and nonsense": (bytes, _, random) =>
		changed(bytes, (copy) => {
			for (let at = BODY; at < copy.length; at++) copy[at] = random.below(256);
		}),
};

/** @returns the body of a message: its columns, of which the missing ones are 0, and the bytes behind them */
function bodyOf(columns: readonly number[], payload: Uint8Array): number[] {
	const fields = new Float64Array(COLUMNS_MAX);
	const bytes = new Uint8Array(DATAGRAM_BYTES);
	fields.set(columns);
	const end = new Codec().encode(bytes, columns[0], new DataView(fields.buffer), 0, payload.length);
	return [...bytes.subarray(BODY, end), ...payload];
}

/** @returns a no-op of a term below 256 */
function entryOf(term: number): Uint8Array {
	return Uint8Array.of(0, 0, 0, 0, term, 0, 0, 0);
}

/** Messages that did damage to a cluster without a key: docs/security.md lists them. */
const FORGERIES: { readonly [name: string]: (term: number, last: number) => readonly number[] } = {
	"a vote in the last term": () => [0x83, 4, ...LAST_TERM, 0],
	"a vote in the next term": (term) => [0x83, 4, term + 1, 0],
	"an order to rest": () => [0x83, 0x16, 0, 0],
	"an entry that commits": (term, last) => bodyOf([APPEND_REQUEST, term, last, term, last + 1, 1], entryOf(term)),
	"an empty snapshot": (term, last) => bodyOf([SNAPSHOT_REQUEST, term, 1, last + 100, term, 1], new Uint8Array(1)),
};

/** @returns a datagram as in a cluster without a key, with the right checksum, from one member to another */
function forged(boards: Boards, from: number, to: number, body: readonly number[]): Uint8Array {
	const { clusterHigh, clusterLow } = boards.cluster.state();
	const frame = new Frame(clusterHigh, clusterLow, from, 1, 0);
	const bytes = new Uint8Array(DATAGRAM_BYTES);
	frame.beginTo(bytes, to, 1);
	bytes.set(body, BODY);
	return bytes.slice(0, frame.seal(bytes, BODY + body.length));
}

/** @returns for each kind what it sends to each member */
function* attacks(
	boards: Boards,
	recorded: readonly Recorded[],
	term: number,
	last: number,
): Generator<readonly [string, (id: number) => Uint8Array[]]> {
	const random = new Random(last);
	for (const [name, alter] of Object.entries(KINDS))
		yield [
			name,
			(id) => {
				const own = recorded.filter(({ receiver }) => receiver === id);
				const any = (all: readonly Recorded[]) => all[random.below(all.length)].bytes;
				return Array.from({ length: DATAGRAMS }, () => alter(any(own), any(recorded), random).slice(0, DATAGRAM_BYTES));
			},
		];
	for (const [name, forge] of Object.entries(FORGERIES))
		yield [
			name,
			(id) => MEMBERS.filter((from) => from !== id).map((from) => forged(boards, from, id, forge(term, last))),
		];
}

/** Acknowledged writes and the time that they took. */
class Throughput {
	writes = 0;
	#milliseconds = 0;

	async measure<Result>(writers: Writers, during: () => Promise<Result>): Promise<Result> {
		const [before, startMs] = [writers.acknowledged, performance.now()];
		const result = await during();
		writers.check();
		this.writes += writers.acknowledged - before;
		this.#milliseconds += performance.now() - startMs;
		return result;
	}

	get perSecond(): number {
		return (1000 * this.writes) / this.#milliseconds;
	}
}

/** @returns datagrams that belong to an earlier boot of one board */
async function recordEarlierBoot(boards: Boards): Promise<Recorded[]> {
	const recorded = await recordDatagrams(boards, RECORD_MS);
	const [id] = MEMBERS.slice(-1);
	await boards.cluster.request({ command: "node", action: "kill", id });
	await boards.cluster.request({ command: "node", action: "start", id });
	// With its handshakes.
	return [...recorded, ...(await recordDatagrams(boards, RECORD_MS))];
}

/** @returns sums over all boards: what the attacker must not change, and dropped datagrams by reason */
async function countersOf(boards: Boards) {
	const statuses = [...(await boards.statuses(MEMBERS)).values()];
	const sum = (name: string) => statuses.reduce((total, status) => total + status[name], 0);
	const dropped: Record<string, number> = {};
	for (const [reason, count] of statuses.flatMap(dropsOf)) dropped[reason] = (dropped[reason] ?? 0) + count;
	const calm = ["bootEpoch", "electionsBegun", "term", "addressMoves"].map((name) => `${name} ${sum(name)}`).join(", ");
	return { calm, dropped, term: statuses[0]["term"], last: statuses[0]["lastIndex"] };
}

/** @returns by kind, the share of their throughput that clients kept */
async function sendAll(boards: Boards, writers: Writers, flooder: Flooder, options: AttackOptions, say: Say) {
	const early = await recordEarlierBoot(boards);
	await boards.leader(MEMBERS);
	const { calm } = await countersOf(boards);
	const { members } = boards.cluster.state();
	const quiet = new Throughput();
	const quietMs = Math.min(QUIET_MS, (QUIET_SHARE * 1000 * options.count) / options.rate);
	const passes = Math.ceil((1000 * options.count) / options.rate / TURN_MS);
	const attacked = new Map<string, Throughput>();
	let [sent, turns] = [0, 0];
	for (let round = 1; round <= options.rounds; round++) {
		const recorded = [...early, ...(await recordDatagrams(boards, RECORD_MS))];
		for (let pass = 0; pass < passes; pass++) {
			const limit = Math.floor((options.count + pass) / passes);
			const { last, term } = await countersOf(boards);
			for (const [name, datagramsFor] of attacks(boards, recorded, term, last)) {
				const targets = members.map(({ id, port }) => ({ port, datagrams: datagramsFor(id) }));
				const flood = { perSecond: options.rate, targets, limit, isShuffled: true };
				const throughput = attacked.get(name) ?? new Throughput();
				attacked.set(name, throughput);
				if (turns++ % passes === 0) await quiet.measure(writers, () => pause(quietMs));
				sent += await throughput.measure(writers, () => flooder.run(flood));
				const now = await countersOf(boards);
				expect(now.calm === calm, `no restart, election or new address under "${name}": ${calm}`, now.calm);
				if (pass < passes - 1) continue;
				const [without, under] = [quiet, throughput].map(({ perSecond }) => Math.round(perSecond));
				say(`  round ${round}: ${name.padEnd(24)} ${without} writes a second without, ${under} with`);
			}
		}
	}
	const percentOf = ({ perSecond }: Throughput) => Math.floor((100 * perSecond) / quiet.perSecond);
	const kinds = Array.from(attacked, ([name, under]) => ({ name, writes: under.writes, percent: percentOf(under) }));
	return { sent, kinds };
}

/** @throws Unmet if a board obeys or answers, or if clients are left too little */
export async function attack(boards: Boards, options: AttackOptions, say: Say) {
	await boards.leader(MEMBERS);
	const writers = await Writers.open(boards, "a", WRITERS);
	writers.start();
	const flooder = await Flooder.start();
	const { kinds, sent } = await sendAll(boards, writers, flooder, options, say).finally(() => flooder.close());
	await writers.stop();
	await writers.readBack(MEMBERS);
	const { dropped } = await countersOf(boards);
	const { answers } = flooder;
	const percents = kinds.map(({ percent }) => percent);
	say(`${sent} datagrams of ${kinds.length} kinds: none was obeyed, and ${writers.acknowledged} writes are there`);
	say(
		`dropped: ${Object.entries(dropped)
			.map((entry) => entry.join(" "))
			.join(", ")}`,
	);
	// The recording may have caught a client's first request, whose replay gets a ticket of the other kind.
	const tickets = (answers.get(TICKET) ?? 0) + (answers.get(FIRST_TICKET) ?? 0);
	say(`answers: ${tickets} tickets, ${answers.get(AUTHENTICATED) ?? 0} HELLOs and handshakes`);
	say(`clients kept ${Math.min(...percents)} to ${Math.max(...percents)} % of their throughput`);
	const others = [...answers].filter(([first]) => ![TICKET, FIRST_TICKET, AUTHENTICATED].includes(first));
	expect(others.length === 0, "no other answers", `by first byte: ${JSON.stringify(others)}`);
	const costly = kinds.filter(({ percent }) => percent < options.keep);
	expect(costly.length === 0, `clients to keep ${options.keep} %`, JSON.stringify(costly));
	return { sent, kinds, dropped };
}

if (import.meta.main) {
	const command = npmCommand("check -- attack", "Attacks five emulated boards that have a key, from their own network.")
		.option("--count <n>", "datagrams of each kind to each board, in each round", integer(1, 10_000_000), 20_000)
		.option("--rounds <n>", "how often all kinds are sent; each round records new datagrams", integer(1, 1000), 1)
		.option("--keep <percent>", "share of their throughput that clients must keep", integer(0, 100), 50)
		.option("--rate <n>", "datagrams per second to each board", integer(1, 100_000), 2000);
	await runProgram<AttackOptions>(command, (options, say) =>
		withBoards("attack", (boards) => attack(boards, options, say), true),
	);
}
