/** Boards of profile F take thousands of keys. The leader loses its power in a merge, and an empty board catches up. */
import { PROFILE_F } from "../../../core/limits.ts";
import { DONE, reasonName } from "../../../core/reasons.ts";
import { expect, waitFor } from "../../../host/emulator/expect.ts";
import { MEMBERS } from "../../../host/emulator/local-cluster.ts";
import type { BalsaClient } from "../../../platform/node/client/client.ts";
import type { Boards } from "../../harness/boards/boards.ts";
import { balsa } from "../../harness/boards/command.ts";
import { type Fault, PATIENCE_MS } from "./load.ts";

/** The full number leaves room for the keys of the soak's writers. The brief one still causes a long merge. */
const KEYS = { full: PROFILE_F.keys - 100, brief: 2500 };
const CLIENTS = 16;
/** A prime: the keys are written in an order that is not their own. */
const STRIDE = 5003;
/** This text comes from ../firmware/large.firmware.ts. */
const MERGE_BEGINS = "tree: a merge below level 1 begins";

/** With its value and both heads, a key takes 39 bytes: 10,000 of them are 381 KiB. */
const keyOf = (number: number) => `key/${String(number).padStart(5, "0")}`;
const textOf = (number: number) => `value of ${number}`.padEnd(27, ".");

async function put(client: BalsaClient, number: number): Promise<void> {
	const { reason } = await client.put(keyOf(number), textOf(number));
	expect(reason === DONE, `key ${number} to be written`, reasonName(reason));
}

async function get(client: BalsaClient, number: number): Promise<void> {
	const { reason, value } = await client.get(keyOf(number));
	expect(Buffer.from(value).toString() === textOf(number), `key ${number} to have its value`, reasonName(reason));
}

/** Runs `work` for each number below `count`, with several clients. */
async function forEach(clients: readonly BalsaClient[], count: number, work: typeof put): Promise<void> {
	let next = 0;
	const run = async (client: BalsaClient) => {
		while (next < count) await work(client, (next++ * STRIDE) % count);
	};
	await Promise.all(clients.map(run));
}

async function killInMerge(boards: Boards): Promise<void> {
	const { id, term } = await boards.elected(MEMBERS, 1, PATIENCE_MS);
	const lastLine = () => boards.consoles.lastWords.get(id);
	await waitFor(`board ${id} to merge`, 10 * PATIENCE_MS, lastLine, (line) => line === MERGE_BEGINS, String);
	await balsa(boards, "node", "kill", `${id}`);
	await boards.elected(boards.alive, term + 1, 2 * PATIENCE_MS);
	await balsa(boards, "node", "start", `${id}`);
}

/** Replaces a follower by an empty board, which must get the leader's state, and lets it lead. */
async function replaceFollower(boards: Boards): Promise<void> {
	const id = `${((await boards.leader(MEMBERS, 1, PATIENCE_MS)).id % MEMBERS.length) + 1}`;
	const installed = boards.consoles.snapshotsInstalled;
	await balsa(boards, "node", "renew", id);
	await balsa(boards, "member", "replace", id, id, "--timeout", `${2 * PATIENCE_MS}`);
	await boards.settle();
	expect(boards.consoles.snapshotsInstalled > installed, "the empty board to install a snapshot", "it did not");
	await balsa(boards, "transfer", id);
}

export const cutMerge: Fault = async ({ boards, isBrief, pauseMs, writers }) => {
	const keys = isBrief ? KEYS.brief : KEYS.full;
	// States can be compared only while nobody writes.
	await writers.stop();
	const clients = await Promise.all(Array.from({ length: CLIENTS }, () => boards.open(undefined, 2 * PATIENCE_MS)));
	await Promise.all([forEach(clients, keys, put), killInMerge(boards)]);
	await boards.settle();
	await replaceFollower(boards);
	await forEach(clients, keys, get);
	const { pairs } = await clients[0].range("key/", "key0");
	const isRight = ({ key, value }: (typeof pairs)[number], number: number) =>
		Buffer.from(key).toString() === keyOf(number) && Buffer.from(value).toString() === textOf(number);
	expect(pairs.length === keys && pairs.every(isRight), "a range to have all keys in order", `${pairs.length} keys`);
	for (const client of clients) await client.closeSession().finally(() => client.destroy());
	writers.start(pauseMs);
	return `the leader died in a merge, and an empty board has got and served all ${keys} keys`;
};
