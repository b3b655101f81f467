/** Says in everyday words whether all is well, and what has stopped if not. */
import { phraseOf, WORDS, type Words } from "../../../../application/alerts/problem-words.ts";
import { type Problem, THE_SITE } from "../../../../core/wire/problems.ts";
import { isProgramFailure, type KeysReply, visible } from "../../../entities/model.ts";
import { isBlind, isInTrouble, isUnexpected, storedReading } from "./readings.ts";
import {
	boardsWith,
	isMissing,
	isNotice,
	jobProblem,
	listed,
	named,
	problemsOf,
	type Site,
	silentBoards,
} from "./site.ts";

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

const { BROWN_OUT, NO_SPARE_PATH, NO_WIFI, ...FAULTS } = WORDS;
/** With the problems that only a host sees. The most urgent comes first. */
const PROBLEMS: Readonly<Record<string, Omit<Words, "phrase">>> = {
	...FAULTS,
	STARTING: { title: "Waiting for the start of", state: "starting" },
	NO_LEADER: { title: "The work is interrupted on", state: "waits for the others" },
	NO_WIFI,
	NO_SPARE_PATH,
	BROWN_OUT,
};
const ASK_FOR_HELP = "If this lasts, show this page to your installer.";
/** More lines would push the controls off a phone's screen. */
export const ALSO_MAX = 4;

export const ASKING: Summary = {
	tone: "unknown",
	title: "Waiting for an answer…",
	advice: "The present state is unknown.",
};

const has = (things: readonly unknown[]) => (things.length === 1 ? "has" : "have");
const isAlarm = ({ code }: Problem) => code === "ALARM";
const isCrashOfOutage = ({ code, isWarning }: Problem) => code === "PROGRAM_CRASHED" && isWarning;
/** Such a problem names an alarm, a job, a queue or a budget. The others concern a whole board. */
const isOfWork = (problem: Problem) => problem.name !== "";

/** @returns a few words on the health of a board; undefined if it has no problem, and there is no recent word of it */
export function stateOf(id: number, site: Site): string | undefined {
	const states = problemsOf(id, site).map(({ code }) => (PROBLEMS[code] ?? WORDS.UNKNOWN).state);
	return [...new Set(states)].join(", ") || (site.isRecent ? "healthy" : undefined);
}

const textOf = ({ isLastKnown, text }: Problem) => (isLastKnown ? `${text} (last known)`.trim() : text);

/** @returns the program's own words on a problem, or "" */
export function detailOf(problem: Problem): string {
	if (isOfWork(problem)) return [problem.name, textOf(problem)].filter(Boolean).join(": ");
	return isProgramFailure(problem) ? problem.text : "";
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
function outage(jobs: readonly Work[], site: Site): Summary {
	const { boards, problems } = site;
	const isAnyAlone = problems.some(({ code }) => code === "JOB_WITHOUT_MAJORITY");
	const names = jobs.map(({ name }) => name);
	const everything = isAnyAlone ? "Everything else has" : "Everything has";
	const work = names.length === 0 || names.length > 3 ? everything : `${listed(names)} ${has(names)}`;
	const silent = silentBoards(site);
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

function troubleOf(site: Site): Summary | undefined {
	const { boards, isRecent } = site;
	const problems = site.problems.filter((problem) => !isOfWork(problem));
	if (problems.length === 0) return undefined;
	const struckBy = (found: readonly Problem[]) =>
		boards.filter(({ id }) => found.some(({ board }) => board === id || board === THE_SITE));
	const unwell = struckBy(problems);
	const others = isRecent && unwell.length < boards.length ? "The others carry on. " : "";
	for (const [code, { title }] of Object.entries(PROBLEMS)) {
		const found = problems.filter((problem) => problem.code === code);
		const struck = struckBy(found);
		if (struck.length === 0 || title === "") continue;
		const advice = code === "NO_ANSWER" ? `Check the power and the network of ${named(struck)}.` : ASK_FOR_HELP;
		const isMild = code === "NO_SPARE_PATH" || code === "BROWN_OUT" || found.every(isCrashOfOutage);
		const tone = unwell.length === boards.length && !isMild ? "alarm" : "warning";
		return { tone, title: `${title} ${named(struck)}`, advice: others + advice };
	}
	return { tone: "warning", title: `Something is wrong with ${named(unwell)}`, advice: others + ASK_FOR_HELP };
}

/** The summary while the cluster serves. */
function service(keys: KeysReply, work: readonly Work[], site: Site): Summary {
	const trouble = troubleOf(site);
	const stopped = work.filter(({ holder }) => holder === undefined || isMissing(holder, site));
	if (stopped.length > 0) {
		const how = stopped.some(({ holder }) => holder !== undefined) ? "probably stopped" : "stopped";
		const title = `${listed(stopped.map(({ name }) => name))} ${has(stopped)} ${how}`;
		return { tone: "alarm", title, advice: `${trouble?.title ?? "No board is in charge"}. ${ASK_FOR_HELP}` };
	}
	if (trouble !== undefined) return trouble;
	if (!site.isRecent) return ASKING;
	const odd = keys.entities.find(isUnexpected);
	if (odd !== undefined)
		return { tone: "warning", title: `${odd.name} has an unexpected value`, advice: "The boards are working." };
	const blind = keys.entities.find(isBlind);
	if (blind !== undefined)
		return { tone: "warning", title: `${blind.name} has no reading`, advice: "The boards are working." };
	const notice = site.problems.find(isNotice);
	if (notice !== undefined) return { tone: "warning", title: detailOf(notice), advice: "The boards are working." };
	const { length } = site.boards;
	const advice = length === 1 ? "The board is working." : `All ${length} boards are working.`;
	return { tone: "well", title: "All is well", advice };
}

/** @returns the line for a problem of the work, or for an alarm */
function lineOf(problem: Problem, keys: KeysReply | undefined, site: Site): string {
	if (isAlarm(problem)) return detailOf(problem);
	const { board, code, name, text } = problem;
	const job = jobName(name, keys);
	const boards = named(boardsWith(site, (one) => one.code === code && one.name === name && one.text === text));
	const phrase = phraseOf(code, text, board);
	if (code === "JOB_FAULT") return `${job} ${board === THE_SITE ? phrase : `cannot run on ${boards}:`} ${text}`;
	return `${job} ${phrase === WORDS.UNKNOWN.phrase ? `has a problem on ${boards}` : phrase.replace(/:$/, "")}`;
}

/** @returns a line for one problem by itself */
export function nameOf(problem: Problem, keys: KeysReply, site: Site): string {
	if (isOfWork(problem)) return lineOf(problem, keys, site);
	return troubleOf({ ...site, problems: [problem] })?.title ?? "";
}

/** Puts the program's alarms, the sensors that report trouble, and the problems of the work before the rest. */
export function withAlarms(rest: Summary, keys: KeysReply | undefined, site: Site): Summary {
	const problems = site.problems.filter((problem) => isOfWork(problem) && !isNotice(problem));
	const [alarms, others] = [problems.filter(isAlarm), problems.filter((problem) => !isAlarm(problem))];
	const sensors = keys?.isCurrent ? keys.entities.filter(isInTrouble) : [];
	const linesOf = (some: readonly Problem[]) => new Set(some.map((problem) => lineOf(problem, keys, site)));
	const [title, ...more] = [
		...linesOf(alarms),
		...sensors.map((row) => `${row.name}: ${storedReading(row)}`),
		...linesOf(others),
	];
	if (title === undefined) return rest;
	const isStopped = ({ board, code }: Problem) => code === "JOB_FAILS" || (code === "JOB_FAULT" && board === THE_SITE);
	const isUrgent = alarms.length + sensors.length > 0 || others.some(isStopped);
	const tone = isUrgent || rest.tone === "alarm" ? "alarm" : "warning";
	const also =
		more.length > ALSO_MAX ? [...more.slice(0, ALSO_MAX - 1), `and ${more.length - ALSO_MAX + 1} more`] : more;
	if (rest.tone !== "well") return { tone, title, also: [...also, rest.title], advice: rest.advice };
	const reporters = boardsWith(site, isAlarm);
	const source = reporters.length > 0 ? `The alarm comes from ${named(reporters)}.` : rest.advice;
	return { tone, title, also, advice: others.length > 0 ? ASK_FOR_HELP : source };
}

export function summaryOf(keys: KeysReply | undefined, site: Site): Summary {
	const work = workOf(keys).filter(({ job }) => jobProblem(job, site) === undefined);
	return withAlarms(keys?.isCurrent ? service(keys, work, site) : outage(work, site), keys, site);
}
