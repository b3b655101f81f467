/** Counts the instructions of the longest turn while five boards have many alarms, beside examples/pump. */
import { beginAlerts } from "../../../application/alerts/sender.ts";
import { Cluster } from "../../../application/cluster.ts";
import { alarm, problems } from "../../../application/problems/recipes.ts";
import { bytesOf } from "../../../core/client/recipes/names.ts";
import type { Relay } from "../../../core/replica/calls/problem-relay.ts";
import { encodeReport } from "../../../core/text/problem-report.ts";
import { RELAYED_BYTES_MAX } from "../../../core/wire/problems.ts";
import { microseconds, print, stopWatchdog } from "../../../platform/qemu/board";
import { run } from "./budget.firmware.ts";
import { allocated, besidePump } from "./pump.firmware.ts";

const BOARDS = 5;
const ROUNDS = 10;

/** Raises the alarms of this board, and stands in for the other members. Each round changes all texts. */
export function raise(cluster: Cluster, count: number, round: number): void {
	const text = count > 10 ? `${round} °C` : `is at ${round} degrees`;
	const alarms = Array.from({ length: count }, (_, at) => ({ code: "ALARM" as const, name: `room ${at}`, text }));
	for (const { name } of alarms) alarm(cluster, name, text);
	const { raft, requests } = Cluster.runtimeOf(cluster, "").host.node!.member!;
	const { relay } = requests as { relay?: Relay };
	const bytes = encodeReport(alarms, RELAYED_BYTES_MAX);
	for (let slot = 1; slot < raft.configuration.count; slot++) {
		raft.progress.contactMs[slot] = raft.nowMs + 2000;
		if (relay && slot < BOARDS)
			relay.reports[slot] = { identity: raft.configuration.identityOf(slot), bytes, atMs: raft.nowMs };
	}
}

/** Lets each other member claim as many posts as its gossip holds. Each round changes all lines. */
function gossip(cluster: Cluster, round: number): void {
	const { raft, requests } = Cluster.runtimeOf(cluster, "").host.node!.member!;
	const reports = (requests as { relay?: Relay }).relay?.gossip;
	if (!reports) throw new Error("the board has not asked for gossip");
	for (let slot = 1; slot < BOARDS; slot++) {
		const lines = Array.from({ length: 16 }, (_, at) => `${"+*"[round % 2]}${slot + 1} ALARM room ${at}\n`);
		reports[slot] = { identity: raft.configuration.identityOf(slot), bytes: bytesOf(lines.join("")), atMs: raft.nowMs };
	}
}

/** @returns the bytes that a healthy site allocates in ten seconds */
function countQuiet(cluster: Cluster): number {
	const options = { site: true };
	let bytes = 0;
	for (let second = 0; second < 30; second++) {
		stopWatchdog();
		raise(cluster, 0, 0);
		const before = allocated();
		alarm(cluster, "pit", undefined, options);
		alarm(cluster, "door", undefined);
		run(1000);
		if (second >= 20) bytes += allocated() - before;
	}
	return bytes;
}

async function measure(cluster: Cluster): Promise<void> {
	const figures = { problems: 0, posts: 0, instructions: 0 };
	beginAlerts(cluster, { postBegin: () => ++figures.posts > 0, postOutcome: () => 200 });
	problems(cluster, ({ length }) => (figures.problems = length));
	print(JSON.stringify({ allocatedBytes: countQuiet(cluster) }));
	for (const count of [5, 10, 16]) {
		figures.instructions = 0;
		for (let round = 0; round < ROUNDS; round++) {
			raise(cluster, count, round);
			if (count === 16 && round >= ROUNDS / 2) gossip(cluster, round);
			for (let step = 0; step < 100; step++) {
				stopWatchdog();
				const before = microseconds();
				run(1);
				figures.instructions = Math.max(figures.instructions, 1000 * (microseconds() - before));
			}
		}
		print(JSON.stringify(figures));
	}
}

export default function main(): void {
	besidePump(measure);
}
