/** What one board does with the new image, compared with what it did before. */
import { inert } from "../../../firmware/board/text.ts";
import type { Fault, Work } from "../../../platform/node/client/records.ts";
import { oneLine } from "../work-problems.ts";

/** A board may shorten a text, so only its beginning is compared. */
const COMPARED_LENGTH = 30;

/** A job, or one output of the board itself. */
export interface Task extends Work {
	/** Names the task for people, and tells it from the others. */
	readonly title: string;
}

export interface TaskFault extends Fault {
	readonly title: string;
}

function taskOf(work: Work): Task {
	const { name, pins } = work;
	const title = name.length > 0 ? `the job ${inert(JSON.stringify(String(name)))}` : `the output on pin ${pins[0]}`;
	return { ...work, title };
}

function faultsOf(tasks: readonly Task[]): TaskFault[] {
	return tasks.flatMap(({ faults, title }) => faults.map((fault) => ({ ...fault, title })));
}

/** Leaves the numbers out, because a text may quote a reading. */
function wordsOf(text: string): string {
	return oneLine(text.replace(/-?\d[\d.,]*/g, "")).slice(0, COMPARED_LENGTH);
}

export function isSameFault(one: TaskFault, other: TaskFault): boolean {
	const hasSameCause = one.cause !== "" && one.cause === other.cause;
	return one.title === other.title && (hasSameCause || wordsOf(one.text) === wordsOf(other.text));
}

export function faultLine({ text, title }: TaskFault): string {
	return `the fault "${oneLine(text)}" of ${title}`;
}

/** All that a board has reported with one image. A program may open a job late, and a fault may come and go. */
class History {
	readonly faults: TaskFault[] = [];
	/** By title: the pins of a task. There are none if the program drives plain pins. */
	readonly pins = new Map<string, Set<number>>();
	/** A task's title and the words of an error of its `onStart`. */
	readonly failures = new Set<string>();

	add(tasks: readonly Task[]): void {
		for (const fault of faultsOf(tasks)) if (!this.has(fault)) this.faults.push(fault);
		for (const { failure, pins, title } of tasks) {
			this.pins.set(title, new Set([...(this.pins.get(title) ?? []), ...pins]));
			if (failure?.isMistake) this.failures.add(title + wordsOf(failure.error));
		}
	}

	has(fault: TaskFault): boolean {
		return this.faults.some((one) => isSameFault(one, fault));
	}
}

export class BoardWork {
	readonly id: number;
	/** The board's last answer. */
	tasks: readonly Task[] = [];
	/** False if the board has not answered the last question. */
	isCurrent = false;
	/** Since when the board is known to run the new image; undefined while it has another. */
	updatedMs: number | undefined;
	/** The faults that the board has got during the update without the new image, as when a well runs dry. */
	readonly arisen: TaskFault[] = [];
	readonly #before = new History();
	readonly #after = new History();
	/** The faults of its last answer with the new image. */
	#lastFaults: readonly TaskFault[] = [];
	#hasAnswered = false;

	constructor(id: number) {
		this.id = id;
	}

	get isUpdated(): boolean {
		return this.updatedMs !== undefined;
	}

	/** The faults that stand, or stood until the board went back, and that it did not have before. */
	get newFaults(): TaskFault[] {
		return this.#lastFaults.filter((fault) => fault.isNew && !this.#before.has(fault));
	}

	/** The faults that end if the board goes back. */
	get endingFaults(): TaskFault[] {
		return this.#lastFaults.filter(({ isNew }) => isNew);
	}

	/** The titles of the tasks that the board had before, and has not asked for with the new image. */
	get lost(): string[] {
		return [...this.#before.pins.keys()].filter((title) => !this.#after.pins.has(title));
	}

	/** A board that has the new image from the start is compared with its first answer. */
	see(work: readonly Work[], isUpdated: boolean, nowMs: number): void {
		const tasks = (this.tasks = work.map(taskOf));
		if (!isUpdated && this.#hasAnswered) this.arisen.push(...faultsOf(tasks).filter((one) => !this.#before.has(one)));
		if (!isUpdated || !this.#hasAnswered) this.#before.add(tasks);
		if (isUpdated) {
			this.#after.add(tasks);
			this.#lastFaults = faultsOf(tasks);
		}
		this.updatedMs = isUpdated ? (this.updatedMs ?? nowMs) : undefined;
		this.#hasAnswered = true;
	}

	had(title: string): boolean {
		return this.#before.pins.has(title);
	}

	hadFault(fault: TaskFault): boolean {
		return this.#before.has(fault);
	}

	/** False if a fault keeps the board from the job, or if `onStart` fails as it did before. */
	canTry({ failure, faults, title }: Task): boolean {
		return faults.length === 0 && !(failure && this.#before.failures.has(title + wordsOf(failure.error)));
	}

	/**
	 * @returns the titles of the earlier tasks whose machine this one may switch. The pins tell, if both have any. Otherwise a
	 * new name may replace each name that has gone
	 */
	formerTitles({ pins, title }: Task): string[] {
		const { lost } = this;
		const isReplaced = ([former, formerPins]: [string, Set<number>]) =>
			pins.length > 0 && formerPins.size > 0
				? pins.some((pin) => formerPins.has(pin) && !this.#before.pins.get(title)?.has(pin))
				: lost.includes(former) && !this.had(title);
		return [...this.#before.pins].filter(isReplaced).map(([former]) => former);
	}
}
