/** An administrator changes the members and moves the leadership. A patient client may notice only a delay. */
import { expect, pause, waitFor } from "../../../host/emulator/expect.ts";
import { MEMBERS } from "../../../host/emulator/local-cluster.ts";
import { type Boards, ELECTION_TIMEOUT_MS } from "../../harness/boards/boards.ts";
import { balsa } from "../../harness/boards/command.ts";
import { HostProcess } from "../../harness/boards/host-process.ts";
import { type Fault, type Load, PATIENCE_MS } from "./load.ts";

/** Ids of a board and a process that join and leave. */
const BOARD = 6;
const PROCESS = 7;
const QUIET_AFTER_MS = 1000;
/** Twenty heartbeats. */
const REST_MS = 3000;

/**
 * @returns the longest time without an acknowledged write, in milliseconds
 * @throws Unmet if a patient client gets an error
 */
async function pauseBy({ patient }: Load, work: () => Promise<unknown>): Promise<number> {
	const errors = () => patient.sum(({ refused, unknown, unread }) => refused + unknown + unread);
	const before = errors();
	let [lastMs, longestMs] = [performance.now(), 0];
	patient.onAcknowledged(() => {
		longestMs = Math.max(longestMs, performance.now() - lastMs);
		lastMs = performance.now();
	});
	await work();
	await patient.progress(2, PATIENCE_MS);
	expect(errors() === before, "no client to be told of an error", `${errors() - before} errors`);
	return Math.round(longestMs);
}

/** Replaces a board by a fresh one. Every other time it drains first. Otherwise its power is cut, even if it leads. */
export const replace: Fault = async (load, turn) => {
	const { boards } = load;
	const id = `${MEMBERS[turn % MEMBERS.length]}`;
	let told = "";
	const pausedMs = await pauseBy(load, async () => {
		if (turn % 2 === 1) await balsa(boards, "drain", id);
		await balsa(boards, "node", "renew", id);
		const { output, stages } = await balsa(boards, "member", "replace", id, id);
		told = [...stages, output].join("; ");
	});
	return `${told}; clients waited ${pausedMs} ms`;
};

async function joinLeadAndLeave(boards: Boards, id: number): Promise<void> {
	await balsa(boards, "member", "add", `${id}`);
	await balsa(boards, "transfer", `${id}`);
	await balsa(boards, "member", "remove", `${id}`);
}

export const visitBoard: Fault = async (load) => {
	await balsa(load.boards, "node", "add", `${BOARD}`);
	const pausedMs = await pauseBy(load, () => joinLeadAndLeave(load.boards, BOARD));
	await balsa(load.boards, "node", "remove", `${BOARD}`);
	return `a sixth board joined, led and left; clients waited ${pausedMs} ms`;
};

/** The process runs the same code on Node.js. */
export const visitProcess: Fault = async (load) => {
	const { boards } = load;
	const host = await HostProcess.join(boards.cluster, PROCESS);
	const pausedMs = await pauseBy(load, () => joinLeadAndLeave(boards, PROCESS)).finally(() => host.end());
	await boards.cluster.request({ command: "node", action: "detach", id: PROCESS });
	await balsa(boards, "node", "remove", `${PROCESS}`);
	return `a process joined, led and left; clients waited ${pausedMs} ms`;
};

/** Moves the leadership to the next board, and drains that board. Neither may take as long as an election. */
export const handOver: Fault = async (load) => {
	const { boards } = load;
	const id = `${((await boards.elected(MEMBERS)).id % MEMBERS.length) + 1}`;
	const transferMs = await pauseBy(load, () => balsa(boards, "transfer", id));
	const drainMs = await pauseBy(load, () => balsa(boards, "drain", id));
	await balsa(boards, "drain", id, "--end");
	const told = `clients waited ${transferMs} ms for the transfer to board ${id}, and ${drainMs} ms for its drain`;
	expect(Math.max(transferMs, drainMs) <= ELECTION_TIMEOUT_MS, `no wait of more than ${ELECTION_TIMEOUT_MS} ms`, told);
	return told;
};

/** @throws Unmet unless a cluster without clients quiesces when it is told to, and sends heartbeats again afterwards */
export async function expectRest(boards: Boards): Promise<void> {
	const { ethernet } = boards.cluster;
	const framesInAWhile = async () => {
		const before = ethernet.frames;
		await pause(REST_MS);
		return ethernet.frames - before;
	};
	await balsa(boards, "member", "set", "--quiet-after", `${QUIET_AFTER_MS}`);
	await waitFor(`no frame for ${REST_MS} ms`, PATIENCE_MS, framesInAWhile, (frames) => frames === 0);
	const atRest = await framesInAWhile();
	expect(atRest === 0, "a cluster at rest to send nothing", `${atRest} frames in ${REST_MS} ms`);
	// A question wakes a board; if it leads, it also wakes the others.
	const rested = (await boards.statuses(MEMBERS)).values().some(({ quiet }) => quiet === 1);
	expect(rested, "a board to say that it rested when it was asked", "none does");
	await balsa(boards, "member", "set", "--quiet-after", "0");
	const goal = ethernet.frames + 2 * MEMBERS.length;
	await waitFor("heartbeats again", PATIENCE_MS, () => ethernet.frames > goal, Boolean);
}
