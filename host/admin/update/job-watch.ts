/**
 * Follows the jobs during the trial of one board (docs/update.md). A board that restarts joins each queue at its end, so
 * a job reaches the new image when the last old board that asks for it restarts:
 *
 *   before   old 3 holds │ new 1, new 2 wait
 *   after    new 1 holds │ new 2, new 3 on trial wait
 *
 * Board 3 is then the only way back to an image that runs the job. The watch only reads, so it moves no job.
 *
 * The image stays if one board declines the job by throwing and another runs it, if the job has `keepOnError`, or if it
 * waits behind an old board, a client board or a process. If `onStart` fails because of an outage, the trial goes on for
 * at most 45 s after the boot, and then the image stays too. A crash of an updated board speaks against the image.
 *
 * A job counts as running from its `onStart`, also while `restMs` keeps its output off. The watch does not see a job that
 * the program asks for after the trial. It follows about the first 15 jobs of each board, and fewer if their names are long.
 */
import { RESETS } from "../../../core/text/resets";
import { inert } from "../../../firmware/board/text";
import type { JobState } from "../../../platform/node/client/records";
import { errorLine } from "../program-problems";
import type { JobSite } from "./job-site";
import { type Contender, JobTrial, SETTLE_MS } from "./job-trial";

const CRASHES = ["PROGRAM_CRASHED", "PROGRAM_LEFT_OUT"];
/** As in firmware/board/crashes.ts. */
const CRASH_RESETS = /software|panic|watchdog|lock-up/;

export interface JobFinding {
	/** True while the board should stay on trial. */
	readonly isOpen: boolean;
	/** What speaks against the image, in words. */
	readonly fault?: string;
}

export interface JobWatchOptions {
	/** The board on trial. */
	readonly member: number;
	/** The boards that keep the new image already. */
	readonly updated: readonly number[];
	/** True if the command updates no board after this one. */
	readonly isLast: boolean;
}

/** Names are bytes, and this spelling loses none of them. */
const keyOf = ({ name }: { readonly name: Buffer }) => name.toString("latin1");
const titleOf = (key: string) => `the job ${inert(JSON.stringify(Buffer.from(key, "latin1").toString()))}`;

export class JobWatch {
	readonly #site: JobSite;
	readonly #options: JobWatchOptions;
	/** By member: its last answer. */
	readonly #reports = new Map<number, readonly JobState[]>();
	/** All leases that updated boards have had. A board that crashes leaves its key in the queue for a while. */
	readonly #leases = new Set<number>();
	readonly #trials = new Map<string, JobTrial>();
	/** The jobs that the updated boards asked for at the last look. */
	#asked: string[] = [];
	/** The jobs that had a queue before the restart. For any other job, the old image is no remedy that we know of. */
	#known = new Set<string>();
	#beganMs: number;
	#firstLookMs = Infinity;

	constructor(site: JobSite, options: JobWatchOptions) {
		this.#site = site;
		this.#options = options;
		this.#beganMs = site.nowMs();
	}

	/** Call it just before the board restarts with the new image. */
	async prepare(): Promise<void> {
		const [waiters] = await Promise.all([this.#site.waiters(), this.#askBoards()]);
		this.#known = new Set(waiters.map(keyOf));
		this.#reports.delete(this.#options.member);
		this.#beganMs = this.#site.nowMs();
	}

	/** @param isFinal true if the board cannot stay on trial any longer */
	async look(isFinal: boolean): Promise<JobFinding> {
		// The board on trial returns by itself if it crashes.
		const [answering, ...crashes] = await Promise.all([
			this.#askBoards(),
			...this.#options.updated.map((id) => this.#crashOf(id)),
		]);
		const all = [...this.#reports].flatMap(([id, jobs]) =>
			jobs.map((job) => ({ ...job, id, isCurrent: answering.includes(id) })),
		);
		this.#asked = [...new Set(all.map(keyOf))].filter((key) => this.#options.isLast || this.#known.has(key));
		const contendersOf = (key: string) => all.filter((one) => keyOf(one) === key);
		await Promise.all(this.#asked.map((key) => this.#see(key, contendersOf(key))));
		const hasJobs = this.#known.size + this.#trials.size > 0;
		const fault = (hasJobs && crashes.find(Boolean)) || this.#failure(isFinal);
		if (fault) return { isOpen: false, fault };
		// A program may ask for its jobs only after its board has caught up.
		this.#firstLookMs = Math.min(this.#firstLookMs, this.#site.nowMs());
		const isEarly = hasJobs && this.#site.nowMs() < this.#firstLookMs + SETTLE_MS;
		return { isOpen: !isFinal && (isEarly || this.#asked.some((key) => this.#trials.get(key)?.verdict === "open")) };
	}

	/** @returns a line for each job that the command leaves without having seen it run */
	untried(): string[] {
		if (!this.#options.isLast) return [];
		return this.#asked.flatMap((key) => {
			const { verdict } = this.#trials.get(key) ?? {};
			const why = verdict === "elsewhere" ? "a board without that image holds it" : "it has not run for long enough";
			return verdict === "runs" ? [] : `${titleOf(key)} has not been tried with the new image, because ${why}`;
		});
	}

	/** @returns the boards that have answered */
	async #askBoards(): Promise<number[]> {
		const ask = async (id: number) => {
			const jobs = await this.#site.jobsOf(id);
			if (jobs === undefined) return [];
			this.#reports.set(id, jobs);
			for (const { lease } of jobs) this.#leases.add(lease);
			return [id];
		};
		return (await Promise.all([...this.#options.updated, this.#options.member].map(ask))).flat();
	}

	/** A holder that crashes at once is never seen holding, so each crash counts. */
	async #crashOf(id: number): Promise<string | undefined> {
		const isNew = (ageMs: number) => ageMs < this.#site.nowMs() - this.#beganMs;
		const failure = await this.#site.failureOf(id);
		if (!failure || !isNew(failure.ageMs)) return undefined;
		if (CRASHES.includes(failure.name)) return `the new program has crashed on member ${id}: ${errorLine(failure)}`;
		// A lesser failure after the boot has replaced the record of the crash, if there was one.
		const boot = await this.#site.bootOf(id);
		const hasCrashed = boot && isNew(boot.uptimeMs) && CRASH_RESETS.test(RESETS[boot.reason]);
		return hasCrashed ? `the new program has crashed on member ${id}, whose console says why` : undefined;
	}

	async #see(key: string, contenders: readonly Contender[]): Promise<void> {
		const trial = this.#trials.get(key) ?? new JobTrial(this.#beganMs, this.#options.isLast);
		this.#trials.set(key, trial);
		const nowMs = this.#site.nowMs();
		const isRunning = contenders.some(({ isCurrent, runningMs }) => isCurrent && runningMs > 0);
		const waiters = isRunning ? [] : await this.#site.waiters(contenders[0].name);
		const hasOthers = waiters.some(({ lease }) => !this.#leases.has(lease));
		trial.see(contenders, hasOthers, nowMs);
	}

	#failure(isFinal: boolean): string | undefined {
		for (const key of this.#asked) {
			const { culprit, isDoubtful, verdict } = this.#trials.get(key) ?? {};
			if (culprit?.failure && (verdict === "fails" || (isFinal && isDoubtful)))
				return `${titleOf(key)} fails with the new image, last on member ${culprit.id}: ${errorLine(culprit.failure)}`;
		}
		return undefined;
	}
}
