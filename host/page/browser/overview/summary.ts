/** Says in everyday words whether all is well, and what has stopped if not. */
import { phraseOf, WORDS, type Words } from "../../../../core/application/alerts/problem-words";
import {
	type BoardHealth,
	type BoardProblem,
	isAlarm,
	type KeysReply,
	type ListedProblem,
	problemsAmong,
	visible,
} from "../../../entities/model";
import { isBlind, isInTrouble, isUnexpected, readingOf } from "./readings";

export interface Summary {
	readonly tone: "well" | "warning" | "alarm" | "unknown";
	readonly title: string;
	/** What else is wrong, if the title is an alarm or a problem of the work. */
	readonly also?: readonly string[];
	readonly advice: string;
}

interface Work {
	readonly job: string;
	/** What people call the job. */
	readonly name: string;
	readonly holder: string | undefined;
}

const { NO_SPARE_PATH, NO_WIFI, ...FAULTS } = WORDS;
/** With the problems that only a host sees. The most urgent comes first. */
const PROBLEMS: Readonly<Record<string, Omit<Words, "phrase">>> = {
	...FAULTS,
	STARTING: { title: "Waiting for the start of", state: "starting" },
	NO_LEADER: { title: "The work is interrupted on", state: "waits for the others" },
	NO_WIFI,
	NO_SPARE_PATH,
};
const ASK_FOR_HELP = "If this lasts, show this page to your installer.";
/** More lines would push the controls off a phone's screen. */
export const ALSO_MAX = 4;

const listed = (words: readonly string[]) => new Intl.ListFormat("en-GB").format(words);
const has = (things: readonly unknown[]) => (things.length === 1 ? "has" : "have");
const isWorkProblem = ({ subject }: BoardProblem) => Boolean(subject);
const isSilent = ({ role }: BoardHealth) => role === "silent";

export function named(boards: readonly BoardHealth[]): string {
	if (boards.some(({ name }) => name)) return listed(boards.map(({ id, name }) => name ?? `board ${id}`));
	return `${boards.length === 1 ? "board" : "boards"} ${listed(boards.map(({ id }) => `${id}`))}`;
}

/** @returns the name of the board that has this label, or else the label */
export function holderName(holder: string, boards: readonly BoardHealth[] = []): string {
	return boards.find(({ id }) => holder === `board ${id}`)?.name ?? visible(holder);
}

/** @returns a few words on the health of a board */
export function stateOf({ problems }: BoardHealth): string {
	return [...new Set(problems.map(({ name }) => (PROBLEMS[name] ?? WORDS.UNKNOWN).state))].join(", ") || "healthy";
}

/** @returns true if the label is that of a silent board. Such a board stays the holder until its lease runs out */
export function isMissing(holder: string, boards: readonly BoardHealth[] = []): boolean {
	return boards.some((board) => isSilent(board) && holder === `board ${board.id}`);
}

/** @returns the problem that says more about a job than its holder does. A fault concerns only its own board */
export function jobProblem(job: string, boards: readonly BoardHealth[] = []): BoardProblem | undefined {
	return boards
		.flatMap(({ problems }) => problems)
		.find(({ name, subject }) => subject === job && name.startsWith("JOB_") && name !== "JOB_FAULT");
}

/** @returns the name of the job's first entity, or else its own */
function jobName(job: string, keys: KeysReply | undefined): string {
	return keys?.entities.find((entity) => entity.job === job)?.name ?? `“${visible(job)}”`;
}

/** @returns each job that is held or declared */
function workOf(keys: KeysReply | undefined): Work[] {
	const { entities = [], jobs = [] } = keys ?? {};
	const names = new Set([...entities.flatMap(({ job }) => job ?? []), ...jobs.map(({ name }) => name)]);
	return Array.from(names, (job) => ({
		job,
		name: jobName(job, keys),
		holder: jobs.find(({ name }) => name === job)?.holder,
	}));
}

/** The page cannot tell a dead board from one that it cannot reach, so it never says for certain that the work has stopped. */
function outage(jobs: readonly Work[], boards: readonly BoardHealth[], isAnyAlone: boolean): Summary {
	const names = jobs.map(({ name }) => name);
	const everything = isAnyAlone ? "Everything else has" : "Everything has";
	const work = names.length === 0 || names.length > 3 ? everything : `${listed(names)} ${has(names)}`;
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
	for (const [problem, { title }] of Object.entries(PROBLEMS)) {
		const struck = unwell.filter(({ problems }) => problems.some(({ name }) => name === problem));
		if (struck.length === 0 || title === "") continue;
		const check = `Check the power and the network of ${named(struck)}.`;
		const tone = unwell.length === boards.length && problem !== "NO_SPARE_PATH" ? "alarm" : "warning";
		return { tone, title: `${title} ${named(struck)}`, advice: problem === "NO_ANSWER" ? check : ASK_FOR_HELP };
	}
	return { tone: "warning", title: `Something is wrong with ${named(unwell)}`, advice: ASK_FOR_HELP };
}

/** The summary while the cluster serves. */
function service(keys: KeysReply, work: readonly Work[], boards: readonly BoardHealth[]): Summary {
	const trouble = troubleOf(boards);
	const stopped = work.filter(({ holder }) => holder === undefined || isMissing(holder, boards));
	if (stopped.length > 0) {
		const how = stopped.some(({ holder }) => holder !== undefined) ? "probably stopped" : "stopped";
		const title = `${listed(stopped.map(({ name }) => name))} ${has(stopped)} ${how}`;
		return { tone: "alarm", title, advice: `${trouble?.title ?? "No board is in charge"}. ${ASK_FOR_HELP}` };
	}
	if (trouble?.tone === "warning" && boards.some(({ problems }) => problems.length === 0))
		return { ...trouble, advice: `The others carry on. ${trouble.advice}` };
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

/** @returns the line for a problem of the work, or for an alarm */
function lineOf({ boards, detail, name, subject = "" }: ListedProblem, keys: KeysReply | undefined): string {
	if (name === "ALARM") return detail ? `${subject}: ${detail}` : subject;
	if (name === "JOB_FAULT") return `${jobName(subject, keys)} cannot run on ${named(boards)}: ${detail}`;
	const phrase = phraseOf(name, detail ?? "").replace(/:$/, "");
	return `${jobName(subject, keys)} ${phrase === WORDS.UNKNOWN.phrase ? `has a problem on ${named(boards)}` : phrase}`;
}

/** Puts the program's alarms, the sensors that report trouble, and the problems of the work before the rest. */
export function withAlarms(rest: Summary, keys: KeysReply | undefined, boards: readonly BoardHealth[] = []): Summary {
	const problems = problemsAmong(boards).filter(isWorkProblem);
	const [alarms, others] = [problems.filter(isAlarm), problems.filter((problem) => !isAlarm(problem))];
	const sensors = keys?.isCurrent ? keys.entities.filter(isInTrouble) : [];
	const [title, ...more] = [
		...alarms.map((problem) => lineOf(problem, keys)),
		...sensors.map((row) => `${row.name}: ${readingOf(row)}`),
		...new Set(others.map((problem) => lineOf(problem, keys))),
	];
	if (title === undefined) return rest;
	const isUrgent = alarms.length + sensors.length > 0 || others.some(({ name }) => name === "JOB_FAILS");
	const tone = isUrgent || rest.tone === "alarm" ? "alarm" : "warning";
	const also =
		more.length > ALSO_MAX ? [...more.slice(0, ALSO_MAX - 1), `and ${more.length - ALSO_MAX + 1} more`] : more;
	if (rest.tone !== "well") return { tone, title, also: [...also, rest.title], advice: rest.advice };
	const reporters = boards.filter((board) => board.problems.some((one) => isAlarm(one) && !one.isSiteWide));
	const source = reporters.length > 0 ? `The alarm comes from ${named(reporters)}.` : rest.advice;
	return { tone, title, also, advice: others.length > 0 ? ASK_FOR_HELP : source };
}

/** @param boards their present health */
export function summaryOf(keys: KeysReply | undefined, boards: readonly BoardHealth[]): Summary {
	const machines = boards.map((board) => ({ ...board, problems: board.problems.filter((one) => !isWorkProblem(one)) }));
	const work = workOf(keys).filter(({ job }) => jobProblem(job, boards) === undefined);
	const isAnyAlone = boards.some(({ problems }) => problems.some(({ name }) => name === "JOB_WITHOUT_MAJORITY"));
	const rest = keys?.isCurrent ? service(keys, work, machines) : outage(work, machines, isAnyAlone);
	return withAlarms(rest, keys, boards);
}
