/**
 * `npm run check -- large`: five emulated boards of profile F take 10,000 keys. The leader loses its power in the middle of a merge,
 * a board is replaced by an empty one, and all keys are read back. Then it compares how long commits take with profile M.
 */
import { PROFILE_F } from "../../core/limits.ts";
import { DONE, reasonName } from "../../core/reasons.ts";
import { METRIC_LONGEST_TURN } from "../../core/wire/records.ts";
import { buildFirmware, buildProgress } from "../../host/build/board-firmware.ts";
import { expect, waitFor } from "../../host/emulator/expect.ts";
import { ERASE_MS_MAX } from "../../host/emulator/flash-file.ts";
import { MEMBERS } from "../../host/emulator/local-cluster.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import type { BalsaClient } from "../../platform/node/client/client.ts";
import { type Boards, withBoards } from "../harness/boards/boards.ts";
import { balsa } from "../harness/boards/command.ts";
import { runProgram, type Say, seconds } from "../harness/boards/program.ts";

interface LargeOptions {
	readonly keys: number;
	readonly commits: number;
}

/** Longer than several elections and a snapshot: a call without an answer in this time is an error. */
const PATIENCE_MS = 120_000;
const WRITERS = 16;
/** A prime: the keys are written in an order that is not their own. */
const STRIDE = 5003;
/** Keys that fit profile M, for the comparison. */
const FEW_KEYS = 200;
/** This text comes from firmware/large.firmware.ts. */
const MERGE_BEGINS = "tree: a merge below level 1 begins";

/** With its value and both heads, a key takes 39 bytes: 10,000 of them are 381 KiB. */
function keyOf(number: number): string {
	return `key/${String(number).padStart(5, "0")}`;
}

function textOf(number: number): string {
	return `value of ${number}`.padEnd(27, ".");
}

async function put(client: BalsaClient, number: number): Promise<void> {
	const { reason } = await client.put(keyOf(number), textOf(number));
	expect(reason === DONE, `key ${number} to be written`, reasonName(reason));
}

/** Runs `work` for each number below `count`, with several clients. */
async function forEach(clients: readonly BalsaClient[], count: number, work: typeof put): Promise<void> {
	let next = 0;
	const run = async (client: BalsaClient) => {
		while (next < count) await work(client, (next++ * STRIDE) % count);
	};
	await Promise.all(clients.map(run));
}

/** Cuts the power of the leader when it begins a long merge, and starts it again. */
async function killInMerge(boards: Boards, say: Say): Promise<void> {
	const { id, term } = await boards.elected(MEMBERS, 1, PATIENCE_MS);
	const lastLine = () => Promise.resolve(boards.consoles.lastWords.get(id) ?? "");
	await waitFor(`board ${id} to merge`, 5 * PATIENCE_MS, lastLine, (line) => line === MERGE_BEGINS, String);
	await balsa(boards, "node", "kill", `${id}`);
	const next = await boards.elected(boards.alive, term + 1, PATIENCE_MS);
	await balsa(boards, "node", "start", `${id}`);
	say(`Board ${id}, leader of term ${term}, lost its power in a merge; board ${next.id} leads.`);
}

async function readBack(clients: readonly BalsaClient[], keys: number): Promise<void> {
	await forEach(clients, keys, async (client, number) => {
		const { reason, value } = await client.get(keyOf(number));
		expect(Buffer.from(value).toString() === textOf(number), `key ${number} to have its value`, reasonName(reason));
	});
	const { pairs } = await clients[0].range("key/", "key0");
	const isRight = ({ key, value }: (typeof pairs)[number], number: number) =>
		Buffer.from(key).toString() === keyOf(number) && Buffer.from(value).toString() === textOf(number);
	expect(pairs.length === keys && pairs.every(isRight), "a range to have all keys in order", `${pairs.length} keys`);
}

/** @returns milliseconds within which half, and 99 of 100, writes of one client are committed */
async function timeCommits(boards: Boards, keys: number, commits: number): Promise<{ p50: number; p99: number }> {
	await boards.leader(MEMBERS, 1, PATIENCE_MS);
	const client = await boards.open(undefined, PATIENCE_MS);
	const times: number[] = [];
	for (let commit = 0; commit < commits; commit++) {
		const startMs = performance.now();
		await put(client, (commit * STRIDE) % keys);
		times.push(performance.now() - startMs);
	}
	times.sort((one, other) => one - other);
	const at = (share: number) => Math.round(times[Math.floor(share * commits)]);
	return { p50: at(0.5), p99: at(0.99) };
}

/** @returns slots and bytes of chunks that all boards have allocated since their boots */
async function allocations(boards: Boards): Promise<number> {
	const answers = await Promise.all(MEMBERS.map((id) => boards.client.status(id, PATIENCE_MS)));
	return answers.reduce(
		(sum, { status }) => sum + (status?.slotsAllocated ?? NaN) + (status?.chunkBytesAllocated ?? NaN),
		0,
	);
}

async function longestTurnMs(boards: Boards): Promise<number> {
	const all = await Promise.all(MEMBERS.map((id) => boards.client.metrics(id, PATIENCE_MS)));
	const samples = all.flatMap((metrics) => metrics?.samples ?? []);
	return Math.max(...samples.filter(([metric]) => metric === METRIC_LONGEST_TURN).map((sample) => sample[2] / 1000));
}

async function large(boards: Boards, { commits, keys }: LargeOptions, say: Say) {
	await boards.leader(MEMBERS, 1, PATIENCE_MS);
	const clients = await Promise.all(Array.from({ length: WRITERS }, () => boards.open(undefined, PATIENCE_MS)));
	const startMs = performance.now();
	await Promise.all([forEach(clients, keys, put), killInMerge(boards, say)]);
	say(`${keys} keys written in ${seconds(performance.now() - startMs)}.`);
	await boards.settle();
	const { id: leader } = await boards.leader(MEMBERS, 1, PATIENCE_MS);
	const replaced = `${(leader % MEMBERS.length) + 1}`;
	const installed = boards.consoles.snapshotsInstalled;
	await balsa(boards, "node", "renew", replaced);
	const { milliseconds } = await balsa(boards, "member", "replace", replaced, replaced, "--timeout", `${PATIENCE_MS}`);
	await boards.settle();
	expect(boards.consoles.snapshotsInstalled > installed, "the empty board to install a snapshot", "it did not");
	say(`Board ${replaced} was replaced by an empty one in ${seconds(milliseconds)}, and has the same state hash.`);
	await balsa(boards, "transfer", replaced);
	await readBack(clients, keys);
	say("It leads now, and has answered a get for each key and a range over all.");
	const before = await allocations(boards);
	const latency = await timeCommits(boards, keys, commits);
	await boards.settle();
	const allocated = (await allocations(boards)) - before;
	say(
		`During ${commits} more writes, with their merges and snapshots, all boards allocated ${allocated} slots and bytes.`,
	);
	expect(boards.consoles.crashes.length === 0, "no board to crash", boards.consoles.crashes.join("; "));
	return { allocated, latency, longestTurnMs: await longestTurnMs(boards) };
}

const command = npmCommand(
	"check -- large",
	"Fills five emulated boards that keep their keys on flash, cuts the leader's power in a merge, replaces a board, and reads every key back. Prints the longest turn and the time of a commit beside those of profile M. Times depend on the host's load, so they decide nothing.",
)
	.option("--keys <n>", "number of keys", integer(2500, PROFILE_F.keys), PROFILE_F.keys)
	.option("--commits <n>", "number of writes that are timed", integer(100, 100_000), 1000);
await runProgram<LargeOptions>(command, async (options, say) => {
	const image = await buildFirmware(buildProgress, {
		entry: "scripts/verify/firmware/large.firmware.ts",
		name: "large",
		profile: "F",
	});
	const f = await withBoards("large", (boards) => large(boards, options, say), false, "F", image);
	const m = await withBoards("large", async (boards) => ({
		latency: await timeCommits(boards, FEW_KEYS, options.commits),
		longestTurnMs: await longestTurnMs(boards),
	}));
	for (const [name, { latency, longestTurnMs: turnMs }] of Object.entries({ F: f, M: m }))
		say(
			`Profile ${name}: a commit takes ${latency.p50} ms, and ${latency.p99} ms at the 99th percentile; the longest turn took ${turnMs} ms (the configured stall is ${ERASE_MS_MAX} ms).`,
		);
	return { f, m };
});
