/**
 * Follows the work of all boards from the start of an update until its last board is confirmed (docs/update.md). Each look
 * collects the doubts about the new image. While there is one, the update does not go on, and one that lasts ends it:
 *
 * - An updated board has crashed.
 * - An updated board has a fault that it did not have before, and that the old boards have not got meanwhile.
 * - An updated board may switch the machine of an old board's job under another name.
 * - A job's `onStart` fails on all updated boards that are fit for it.
 *
 * A board that restarts joins each queue at its end, so a job stays with the old boards while any of them asks for it. Its
 * `onStart` is judged only after that, or at the last board. The image stays if one board declines the job by throwing and
 * another runs it, if the job has `keepOnError`, or if it waits behind an old board or a process. If
 * `onStart` fails because of an outage, the trial goes on for as long as it can, and then the image stays too.
 *
 * A job counts as running from its `onStart`, also while `restMs` keeps its output off.
 */
import { BAD_REQUEST, DONE } from "../../../core/reasons.ts";
import { UPDATE_LOOK } from "../../../core/wire/client-messages.ts";
import type { BalsaClient } from "../../../platform/node/client/client.ts";
import { readJobs, readWork } from "../../../platform/node/client/records.ts";
import { errorLine } from "../program-problems.ts";
import { BoardWork, faultLine, isSameFault, type Task, type TaskFault } from "./board-work.ts";
import { ASK_MS, crashOf, waitersOf } from "./job-site.ts";
import { JobTrial } from "./job-trial.ts";

/** A sensor may need so long after a boot, and the old boards may need so long to notice a dry well too. */
const FAULT_MS = 15_000;
/** A board tries a failed `onStart` twice more in this time. */
const FAILURE_MS = 5000;
/** The program may yet ask for the job that it seems to have renamed. */
const RENAMED_MS = 10_000;
/** A doubt that returns within this time is the same doubt, as when a watchdog is fed too seldom. */
const RETURNS_MS = 5000;

const CORRECT = "Correct the program, or keep it anyway with --accept-errors";
const RENAME =
	"To rename a job or move its pin, first update all boards to a program without it, and then to the new one";

export interface Refusal {
	/** What speaks against the image. */
	readonly text: string;
	readonly advice: string;
}

interface Doubt extends Refusal {
	/** Tells the doubt from others, while its text may change. */
	readonly key: string;
	/** The image is refused once the doubt has lasted for so long. */
	readonly patienceMs: number;
}

interface Finding {
	readonly hasDoubts: boolean;
	/** True while a job that has reached the new image has not run for long enough. */
	readonly awaitsJob: boolean;
	readonly refusal: Refusal | undefined;
}

interface Moment {
	/** True during the trial of the last board, when no later look can judge a job. */
	readonly isLast?: boolean;
	/** True if the board on trial cannot wait any longer. */
	readonly isFinal?: boolean;
}

export class JobWatch {
	readonly #client: BalsaClient;
	readonly #image: number;
	readonly #boards: readonly BoardWork[];
	readonly #acceptsErrors: boolean;
	/** All leases that members have had. A board that crashes leaves its key in the queue for a while. */
	readonly #leases = new Set<number>();
	/** By title. */
	readonly #trials = new Map<string, JobTrial>();
	readonly #names = new Map<string, Buffer>();
	/** By key. */
	readonly #doubted = new Map<string, { readonly firstMs: number; readonly lastMs: number }>();
	/** What the last look has let pass, in words. */
	notes: string[] = [];

	/** @param acceptsErrors true if only a renamed job speaks against the image */
	constructor(client: BalsaClient, members: readonly number[], image: number, acceptsErrors: boolean) {
		this.#client = client;
		this.#image = image;
		this.#boards = members.map((id) => new BoardWork(id));
		this.#acceptsErrors = acceptsErrors;
	}

	/** True if any board has had a job or an output. */
	get hasWork(): boolean {
		return this.#names.size > 0;
	}

	/** Notes what the boards do. Call it first before any board is drained or updated. */
	async ask(): Promise<void> {
		await Promise.all(this.#boards.map((board) => this.#askBoard(board)));
	}

	async look({ isFinal = false, isLast = false }: Moment = {}): Promise<Finding> {
		await this.ask();
		this.notes = [];
		const updated = this.#boards.filter(({ isUpdated }) => isUpdated);
		const renamed = (await Promise.all(updated.map((board) => this.#admit(board)))).flat();
		const errors = (await Promise.all(updated.map((board) => this.#errorsOf(board)))).flat();
		let awaitsJob = false;
		for (const title of new Set(updated.flatMap(({ tasks }) => tasks.map((task) => task.title)))) {
			const verdict = await this.#judge(title, updated, isLast);
			if (typeof verdict === "object") errors.push(verdict);
			else awaitsJob ||= verdict && !this.#acceptsErrors;
		}
		if (this.#acceptsErrors) this.notes.push(...errors.splice(0).map(({ text }) => text));
		const doubts = [...renamed, ...errors];
		const [refusal] = doubts.filter((doubt) => this.#hasLasted(doubt) || isFinal);
		return { hasDoubts: doubts.length > 0, awaitsJob, refusal };
	}

	/** @returns in words, the faults that end if the member goes back */
	endingFaults(id: number): string[] {
		return this.#boards.filter((board) => board.id === id).flatMap((board) => board.endingFaults.map(faultLine));
	}

	async #askBoard(board: BoardWork): Promise<void> {
		const work = await readWork(this.#client.connection, board.id, ASK_MS);
		// This question comes last, so that the work of an old image that has just returned is not taken for the new one's.
		const answer = work && (await this.#client.update(board.id, { step: UPDATE_LOOK }, ASK_MS));
		// A process has no slots, and refuses the question.
		board.isCurrent = answer?.reason === DONE || answer?.reason === BAD_REQUEST;
		if (!work || !board.isCurrent) return;
		board.see(work, answer?.slots?.running === this.#image, performance.now());
		for (const { lease, name, title } of board.tasks) {
			this.#names.set(title, name);
			this.#leases.add(lease);
		}
	}

	/** Releases what the board holds back (application/job/trial.ts), unless it may have renamed a job. */
	async #admit(board: BoardWork): Promise<Doubt[]> {
		const doubts: Doubt[] = [];
		for (const task of board.tasks)
			for (const former of board.formerTitles(task))
				if (await this.#isAskedElsewhere(former)) doubts.push(renaming(board, task, former));
		if (doubts.length === 0 && board.isCurrent && board.tasks.some(({ isHeld }) => isHeld))
			await readJobs(this.#client.connection, board.id, ASK_MS);
		return doubts;
	}

	async #errorsOf(board: BoardWork): Promise<Doubt[]> {
		const { id, newFaults, updatedMs = 0 } = board;
		const doubts = newFaults
			.filter((fault) => !this.#isOfSite(fault))
			.map((fault) => ({
				key: `fault ${id} ${fault.title} ${fault.cause}`,
				patienceMs: FAULT_MS,
				text: `${faultLine(fault)} on member ${id} is new with this image`,
				advice: CORRECT,
			}));
		// A holder that crashes at once is never seen holding, so each crash counts.
		const crash = await crashOf(this.#client, id, updatedMs);
		return crash ? [{ key: "crash", patienceMs: 0, text: crash, advice: CORRECT }, ...doubts] : doubts;
	}

	/** True if the fault has come to the old boards too, and to all of them, so that no single bad sensor excuses it. */
	#isOfSite(fault: TaskFault): boolean {
		const old = this.#boards.filter((board) => board.isCurrent && !board.isUpdated && board.had(fault.title));
		const hasArisen = this.#boards.some(({ arisen }) => arisen.some((one) => isSameFault(one, fault)));
		return hasArisen && old.every((board) => board.hadFault(fault));
	}

	/** @returns a doubt about the job's `onStart`, or else whether the job is still to be seen running */
	async #judge(title: string, updated: readonly BoardWork[], isLast: boolean): Promise<Doubt | boolean> {
		const isDue = isLast || (this.#boards.some((board) => board.had(title)) && !this.#isAskedByOldBoard(title));
		const contenders = updated
			.filter(({ isCurrent }) => isCurrent)
			.flatMap((board) =>
				board.tasks
					.filter((task) => task.title === title && board.canTry(task))
					.map((task) => ({ ...task, id: board.id })),
			);
		const trial = this.#trials.get(title) ?? new JobTrial();
		this.#trials.set(title, trial);
		trial.see(contenders, performance.now());
		if (!isDue || trial.hasRun || this.#names.get(title)?.length === 0) return false;
		if (trial.culprit?.failure) {
			const text = `${title} fails with the new image, last on member ${trial.culprit.id}: ${errorLine(trial.culprit.failure)}`;
			return { key: title, patienceMs: FAILURE_MS, text, advice: CORRECT };
		}
		const untried = (why: string) => this.notes.push(`${title} has not been tried with the new image, because ${why}`);
		const isIdle = contenders.every(({ runningMs }) => runningMs === 0);
		const isElsewhere = isIdle && (await this.#isHeldElsewhere(title));
		if (isElsewhere) untried("a board without that image holds it");
		else untried(contenders.length === 0 ? "no updated board is fit for it" : "it has not run for long enough");
		return !isElsewhere && contenders.length > 0;
	}

	#isAskedByOldBoard(title: string): boolean {
		return this.#boards.some(({ isUpdated, tasks }) => !isUpdated && tasks.some((task) => task.title === title));
	}

	async #isAskedElsewhere(title: string): Promise<boolean> {
		return this.#isAskedByOldBoard(title) || (await this.#hasGuest(title));
	}

	async #isHeldElsewhere(title: string): Promise<boolean> {
		const holds = (task: Task) => task.title === title && task.runningMs > 0;
		return (
			this.#boards.some(({ isUpdated, tasks }) => !isUpdated && tasks.some(holds)) || (await this.#hasGuest(title))
		);
	}

	/** True if the job's queue has a key that is no member's, as that of a client process. */
	async #hasGuest(title: string): Promise<boolean> {
		const name = this.#names.get(title);
		if (!name?.length) return false;
		const waiters = await waitersOf(this.#client, name);
		if (waiters.every((lease) => this.#leases.has(lease))) return false;
		// A member may have joined the queue since its last answer.
		await this.ask();
		return waiters.some((lease) => !this.#leases.has(lease));
	}

	#hasLasted({ key, patienceMs }: Doubt): boolean {
		const nowMs = performance.now();
		const earlier = this.#doubted.get(key);
		const firstMs = earlier && nowMs < earlier.lastMs + RETURNS_MS ? earlier.firstMs : nowMs;
		this.#doubted.set(key, { firstMs, lastMs: nowMs });
		return nowMs >= firstMs + patienceMs;
	}
}

function renaming({ id }: BoardWork, { isHeld, title }: Task, former: string): Doubt {
	const text = `${title} on member ${id} seems to replace ${former}, which other boards still have, so one machine could run twice`;
	return { key: text, patienceMs: isHeld ? RENAMED_MS : 0, text, advice: RENAME };
}
