/**
 * A pool of processes that run seeds; each has one job at a time. A process that crashes or exceeds the time limit is
 * replaced, and its seed counts as failed.
 */
import { type ChildProcess, fork } from "node:child_process";
import { readFileSync } from "node:fs";
import type { Done, Failure, Job, Said } from "./messages.ts";
import { Totals } from "./totals.ts";

/** Ends a run that allocates without limit long before the machine runs out of memory. */
const HEAP_MEGABYTES = 1024;
/** Number of characters that are kept of a dying process's output. */
const COMPLAINT_LINES = 12;
/** A shorter wait for a processor does not extend a time limit. */
const WAIT_MS_MIN = 100;

export const TIMED_OUT = "took longer than the time limit";
const PROCESS_DIED = "the process that ran it died";

export interface PoolOptions {
	readonly bundle: string;
	readonly jobs: number;
	/** The time limit for each seed. The time in which its process waits for a processor does not count. */
	readonly secondsMax: number;
	/** Called with each step as text, for jobs that ask for it. */
	readonly print?: (line: string) => void;
}

/** The result of a job: all of it, or everything up to a lost seed. */
type Ended = Done | { readonly kind: "lost"; readonly failure: Failure };

/** @returns how long a process has waited for a processor so far; 0 on a system that does not tell (sched-stats of Linux) */
function waitedMs({ pid }: ChildProcess): number {
	try {
		return Number(readFileSync(`/proc/${pid}/schedstat`, "utf8").split(" ")[1]) / 1e6;
	} catch {
		return 0;
	}
}

class Worker {
	private readonly options: PoolOptions;
	private child: ChildProcess | null = null;
	private complaint = "";

	constructor(options: PoolOptions) {
		this.options = options;
	}

	private start(): ChildProcess {
		const child = fork(this.options.bundle, [], {
			execArgv: ["--enable-source-maps", "--max-semi-space-size=64", `--max-old-space-size=${HEAP_MEGABYTES}`],
			serialization: "advanced",
			stdio: ["ignore", "inherit", "pipe", "ipc"],
		});
		this.complaint = "";
		child.stderr?.setEncoding("utf8").on("data", (piece: string) => {
			this.complaint = (this.complaint + piece).slice(-4000);
		});
		return child;
	}

	run(job: Job): Promise<Ended> {
		this.child ??= this.start();
		const child = this.child;
		const { print, secondsMax } = this.options;
		return new Promise((resolve, reject) => {
			let seed = job.from;
			let isOver = false;
			let timer: NodeJS.Timeout | undefined;
			const allow = (limitMs: number) => {
				const beforeMs = waitedMs(child);
				clearTimeout(timer);
				timer = setTimeout(() => {
					const lostMs = waitedMs(child) - beforeMs;
					if (lostMs >= WAIT_MS_MIN) return allow(lostMs);
					isOver = true;
					child.kill("SIGKILL");
				}, limitMs);
			};
			allow(secondsMax * 1000);
			const end = (ended: Ended) => {
				clearTimeout(timer);
				child.off("message", hear).off("close", lose).off("error", reject);
				resolve(ended);
			};
			const hear = (said: Said) => {
				if (said.kind === "lines") for (const line of said.lines) print?.(line);
				else if (said.kind === "done") end(said);
				else if (said.kind === "seed") {
					seed = said.seed;
					allow(secondsMax * 1000);
				}
			};
			const lose = (code: number | null, signal: string | null) => {
				this.child = null;
				const property = isOver ? TIMED_OUT : PROCESS_DIED;
				const why = isOver ? `for more than ${secondsMax} seconds` : `with ${signal ?? code}`;
				const lines = this.complaint.trim().split("\n").slice(-COMPLAINT_LINES);
				end({ kind: "lost", failure: { seed, property, message: `${property}: ${why}`, atMs: -1, lines } });
			};
			child.on("message", hear).once("close", lose).once("error", reject);
			child.send(job);
		});
	}

	stop(): void {
		this.child?.kill("SIGKILL");
		this.child = null;
	}
}

export class Pool {
	readonly size: number;
	private readonly workers: Worker[] = [];
	private readonly idle: Worker[] = [];
	private readonly waiting: ((worker: Worker) => void)[] = [];

	constructor(options: PoolOptions) {
		this.size = options.jobs;
		for (let i = 0; i < options.jobs; i++) this.workers.push(new Worker(options));
		this.idle.push(...this.workers);
	}

	/** Runs a job in the next free process. If a seed is lost, the seeds before it still count. */
	async run(job: Job): Promise<Done> {
		const worker = this.idle.shift() ?? (await new Promise<Worker>((resolve) => this.waiting.push(resolve)));
		try {
			return await runWhole(worker, job);
		} finally {
			const next = this.waiting.shift();
			if (next === undefined) this.idle.push(worker);
			else next(worker);
		}
	}

	/** Ends the processes; their present jobs are lost. */
	stop(): void {
		for (const worker of this.workers) worker.stop();
	}
}

/** A dying process loses its counts, so the seeds before and after the lost one run separately. */
async function runWhole(worker: Worker, job: Job): Promise<Done> {
	const ended = await worker.run(job);
	if (ended.kind === "done") return ended;
	const { failure } = ended;
	const totals = new Totals();
	const failures: Failure[] = [];
	let { history }: { history: string | null } = { history: null };
	const join = (part: Done) => {
		totals.add(part.totals);
		failures.push(...part.failures);
		history = part.history ?? history;
	};
	if (failure.seed > job.from) join(await runWhole(worker, { ...job, to: failure.seed - 1 }));
	if (failures.length === 0 || job.keepGoing) failures.push(failure);
	if (job.keepGoing && failure.seed < job.to) join(await runWhole(worker, { ...job, from: failure.seed + 1 }));
	return { kind: "done", totals: totals.data(), failures, history };
}
