/** `npm run bench -- --cluster --recovery`: the two waits that users feel, as a table in Markdown. Clusters take turns. */
import { availableParallelism, loadavg } from "node:os";
import { setTimeout } from "node:timers/promises";
import { failOver } from "./load.ts";
import type { Watched } from "./subject.ts";

const KEY = "watched";
/** Of each cluster that is started. */
const EVENTS = 5;
/** A random pause of up to this comes before each measurement, so that it falls anywhere between two heartbeats. */
const PAUSE_MS = 300;

const pause = () => setTimeout(Math.random() * PAUSE_MS);

/** @returns for each of some puts, the milliseconds from its start to its event at a follower */
async function watchDelays(subject: Watched): Promise<number[]> {
	const caller = await subject.open();
	const watch = await subject.watchAtFollower(KEY);
	const times: number[] = [];
	try {
		while (times.length < EVENTS) {
			const told = watch.next().then(() => performance.now());
			await pause();
			const startMs = performance.now();
			const [endMs] = await Promise.all([told, caller.put(KEY, "")]);
			times.push(endMs - startMs);
		}
		return times;
	} finally {
		watch.close();
		await caller.close();
	}
}

function rowOf(name: string, wait: string, times: readonly number[]): string {
	const sorted = [...times].sort((one, other) => one - other);
	const figures = [sorted[sorted.length >> 1], sorted[0], sorted[sorted.length - 1]].map((ms) => ms.toFixed(1));
	return `| ${[name, wait, times.length, ...figures].join(" | ")} |`;
}

/** Starts each cluster so many times, watches at a follower, and then kills the leader. */
export async function compareWaits(
	starts: readonly (() => Promise<Watched>)[],
	deaths: number,
	print: (line: string) => void,
): Promise<void> {
	const results = starts.map(() => ({ name: "", events: [] as number[], failovers: [] as number[] }));
	for (let round = 0; round < deaths; round++) {
		for (const [at, start] of starts.entries()) {
			const subject = await start();
			try {
				results[at].name = subject.name;
				results[at].events.push(...(await watchDelays(subject)));
				await pause();
				results[at].failovers.push(await failOver(subject));
			} finally {
				await subject.stop();
			}
		}
	}
	print("| cluster | wait | runs | median, ms | least | most |\n|---|---|---|---|---|---|");
	for (const { events, name } of results) print(rowOf(name, "from a put to its event at a follower", events));
	for (const { failovers, name } of results) print(rowOf(name, "from the leader's death to the next write", failovers));
	print(`\nThe load was ${loadavg()[0].toFixed(1)} of ${availableParallelism()}.`);
}
