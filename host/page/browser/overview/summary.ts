/** Says in everyday words whether all is well, and what has stopped if not. */
import { type BoardHealth, type KeysReply, visible } from "../../../entities/model";
import { isBlind, isInTrouble, isUnexpected, readingOf } from "./readings";

export interface Summary {
	readonly tone: "well" | "warning" | "alarm" | "unknown";
	readonly title: string;
	/** What else is wrong, if the title is an alarm. */
	readonly also?: readonly string[];
	readonly advice: string;
}

/** By the name of a problem: what is wrong with the boards that it names. The most urgent comes first. */
const PROBLEMS: Readonly<Record<string, readonly [title: string, state: string]>> = {
	PROGRAM_LEFT_OUT: ["The program does not run on", "program does not run"],
	PROGRAM_ENDED: ["The program has ended with an error on", "program has ended"],
	PROGRAM_CRASHED: ["The program has crashed on", "program has crashed"],
	NO_ANSWER: ["No answer from", "no answer"],
	PROGRAM_ERROR: ["The program has reported an error on", "program had an error"],
	NO_SPACE: ["The storage is full on", "storage is full"],
	FLASH_WORN: ["The storage is worn out on", "worn out"],
	STARTING: ["Waiting for the start of", "starting"],
	NO_LEADER: ["The work is interrupted on", "waits for the others"],
	NO_SPARE_PATH: ["A failure of the router may stop the work on", "depends on the router"],
};
const ASK_FOR_HELP = "If this lasts, show this page to your installer.";
/** More lines would push the controls off a phone's screen. */
const ALSO_MAX = 4;

const listed = (words: readonly string[]) => new Intl.ListFormat("en-GB").format(words);
const has = (things: readonly unknown[]) => (things.length === 1 ? "has" : "have");
const isSilent = ({ role }: BoardHealth) => role === "silent";

function named(boards: readonly BoardHealth[]): string {
	if (boards.some(({ name }) => name)) return listed(boards.map(({ id, name }) => name ?? `board ${id}`));
	return `${boards.length === 1 ? "board" : "boards"} ${listed(boards.map(({ id }) => `${id}`))}`;
}

/** @returns the name of the board that has this label, or else the label */
export function holderName(holder: string, boards: readonly BoardHealth[] = []): string {
	return boards.find(({ id }) => holder === `board ${id}`)?.name ?? visible(holder);
}

/** @returns a few words on the health of a board */
export function stateOf({ problems }: BoardHealth): string {
	return [...new Set(problems.map(({ name }) => PROBLEMS[name]?.[1] ?? "needs attention"))].join(", ") || "healthy";
}

/** @returns true if the label is that of a silent board. Such a board stays the holder until its lease runs out */
export function isMissing(holder: string, boards: readonly BoardHealth[] = []): boolean {
	return boards.some((board) => isSilent(board) && holder === `board ${board.id}`);
}

/** @returns each job that is held or declared, with the name of its first entity */
function workOf({ entities, jobs }: KeysReply): { name: string; holder: string | undefined }[] {
	const names = new Set([...entities.flatMap(({ job }) => job ?? []), ...jobs.map(({ name }) => name)]);
	return Array.from(names, (job) => ({
		name: entities.find((entity) => entity.job === job)?.name ?? `“${visible(job)}”`,
		holder: jobs.find(({ name }) => name === job)?.holder,
	}));
}

/** The page cannot tell a dead board from one that it cannot reach, so it never says for certain that the work has stopped. */
function outage(keys: KeysReply | undefined, boards: readonly BoardHealth[]): Summary {
	const names = keys === undefined ? [] : workOf(keys).map(({ name }) => name);
	const work = names.length === 0 || names.length > 3 ? "Everything has" : `${listed(names)} ${has(names)}`;
	const silent = boards.filter(isSilent);
	if (silent.length === boards.length)
		return {
			tone: "alarm",
			title: "No board answers",
			advice: `${work} stopped if the boards have no power. If only the way to them is cut, they still work. Check their power and the network.`,
		};
	if (2 * silent.length < boards.length)
		return {
			tone: "warning",
			title: "The present state is unknown",
			advice: `The boards do not report it. ${ASK_FOR_HELP}`,
		};
	return {
		tone: "alarm",
		title: `${work} probably stopped`,
		advice: `The boards work only while more than half of them reach each other. Check the power and the network of ${named(silent)}.`,
	};
}

function troubleOf(boards: readonly BoardHealth[]): Summary | undefined {
	const unwell = boards.filter(({ problems }) => problems.length > 0);
	if (unwell.length === 0) return undefined;
	for (const [problem, [title]] of Object.entries(PROBLEMS)) {
		const struck = unwell.filter(({ problems }) => problems.some(({ name }) => name === problem));
		if (struck.length === 0) continue;
		const check = `Check the power and the network of ${named(struck)}.`;
		const tone = unwell.length === boards.length ? "alarm" : "warning";
		return { tone, title: `${title} ${named(struck)}`, advice: problem === "NO_ANSWER" ? check : ASK_FOR_HELP };
	}
	return { tone: "warning", title: `Something is wrong with ${named(unwell)}`, advice: ASK_FOR_HELP };
}

function workSummary(keys: KeysReply | undefined, boards: readonly BoardHealth[]): Summary {
	if (!keys?.isCurrent) return outage(keys, boards);
	const trouble = troubleOf(boards);
	const stopped = workOf(keys).filter(({ holder }) => holder === undefined || isMissing(holder, boards));
	if (stopped.length > 0) {
		const how = stopped.some(({ holder }) => holder !== undefined) ? "probably stopped" : "stopped";
		const title = `${listed(stopped.map(({ name }) => name))} ${has(stopped)} ${how}`;
		return { tone: "alarm", title, advice: `${trouble?.title ?? "No board is in charge"}. ${ASK_FOR_HELP}` };
	}
	if (trouble?.tone === "warning") return { ...trouble, advice: `The others carry on. ${trouble.advice}` };
	if (trouble !== undefined) return trouble;
	const odd = keys.entities.find(isUnexpected);
	if (odd !== undefined)
		return { tone: "warning", title: `${odd.name} has an unexpected value`, advice: "The boards are working." };
	const blind = keys.entities.find(isBlind);
	if (blind !== undefined)
		return { tone: "warning", title: `${blind.name} has no reading`, advice: "The boards are working." };
	const advice = boards.length === 1 ? "The board is working." : `All ${boards.length} boards are working.`;
	return { tone: "well", title: "All is well", advice };
}

/** Alarms come first, and what else is wrong follows them. @param boards their present health */
export function summaryOf(keys: KeysReply | undefined, boards: readonly BoardHealth[]): Summary {
	const work = workSummary(keys, boards);
	const sensors = keys?.isCurrent ? keys.entities.filter(isInTrouble) : [];
	const [title, ...others] = sensors.map((row) => `${row.name}: ${readingOf(row)}`);
	if (title === undefined) return work;
	const also =
		others.length > ALSO_MAX ? [...others.slice(0, ALSO_MAX - 1), `and ${others.length - ALSO_MAX + 1} more`] : others;
	return { tone: "alarm", title, also: work.tone === "well" ? also : [...also, work.title], advice: work.advice };
}
