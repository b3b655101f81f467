/** `npm run bench -- --cluster`: what a client feels, as a table in Markdown. Clusters that are compared take turns. */
import { availableParallelism, loadavg } from "node:os";
import { type Load, type Result, runLoad } from "./load.ts";
import type { Subject } from "./subject.ts";

export interface Plan {
	/** Of each load on each cluster; the best one counts. */
	readonly rounds: number;
	readonly milliseconds: number;
}

const load = (call: Load["call"], inFlight: number, sessions: number): Load => ({ call, inFlight, sessions });
const WRITES = [load("put", 1, 1), load("put", 64, 1), load("put", 64, 4), load("put", 64, 16)];
const READS = [load("get", 1, 1), load("get", 8, 1)];
const HEAD = ["cluster", "call", "in flight", "sessions", "a second", "ratio", "median, ms", "90 %", "99 %", "load"];

const rowOf = (cells: readonly (string | number)[]) => `| ${cells.join(" | ")} |`;

/** @returns a row for each cluster, with the ratio of its throughput to that of the last one */
async function measure(
	subjects: readonly Subject[],
	load: Load,
	plan: Plan,
	title: string = load.call,
): Promise<string[]> {
	const best: Result[] = [];
	for (let round = 0; round < plan.rounds; round++) {
		for (const [at, subject] of subjects.entries()) {
			const result = await runLoad(subject, load, plan.milliseconds);
			if (round === 0 || result.perSecond > best[at].perSecond) best[at] = result;
		}
	}
	return best.map(({ latencies, perSecond }, at) => {
		const ratio = at === best.length - 1 ? "" : (perSecond / best[best.length - 1].perSecond).toFixed(2);
		const times = latencies.map((milliseconds) => milliseconds.toFixed(1));
		const machine = `${loadavg()[0].toFixed(1)} of ${availableParallelism()}`;
		return rowOf([
			subjects[at].name,
			title,
			load.inFlight,
			load.sessions,
			Math.round(perSecond),
			ratio,
			...times,
			machine,
		]);
	});
}

/** Starts the clusters, measures them, and stops them. */
export async function compareClusters(
	starts: readonly (() => Promise<Subject>)[],
	plan: Plan,
	print: (line: string) => void,
): Promise<void> {
	const subjects: Subject[] = [];
	try {
		for (const start of starts) subjects.push(await start());
		// A warm-up: V8 and QEMU compile what runs often.
		await measure(subjects, load("put", 8, 8), plan);
		print(`${rowOf(HEAD)}\n|${"---|".repeat(HEAD.length)}`);
		for (const next of [...WRITES, ...READS]) print((await measure(subjects, next, plan)).join("\n"));
		for (const subject of subjects.filter(({ useLeases }) => useLeases !== undefined)) {
			await subject.useLeases?.();
			for (const next of READS) print((await measure([subject], next, plan, "get under a lease")).join("\n"));
		}
	} finally {
		await Promise.all(subjects.map((subject) => subject.stop()));
	}
}
