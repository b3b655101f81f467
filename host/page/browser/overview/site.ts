/** What the page knows of the boards at one moment. Nothing counts as working without recent word of it. */
import { type Problem, THE_SITE } from "../../../../core/wire/problems.ts";
import { type BoardRow, type BoardsReply, visible } from "../../../entities/model.ts";

/** Word of a board counts for so long. With the pause between two drawings, that is less than six seconds. */
const WORD_MS = 5700;

export interface Site extends Pick<BoardsReply, "boards" | "problems"> {
	/** False if a board may have died unnoticed. The problems are then still shown, but no good news is. */
	readonly isRecent: boolean;
}

export const UNKNOWN_SITE: Site = { boards: [], problems: [], isRecent: false };

/** @param sinceMs how long ago the page has asked for this reply */
export function siteOf({ ageMs = Infinity, boards, problems }: BoardsReply, sinceMs: number): Site {
	return { boards, problems, isRecent: ageMs + sinceMs < WORD_MS };
}

export const listed = (words: readonly string[]) => new Intl.ListFormat("en-GB").format(words);

export function named(boards: readonly BoardRow[]): string {
	if (boards.some(({ name }) => name)) return listed(boards.map(({ id, name }) => name ?? `board ${id}`));
	return `${boards.length === 1 ? "board" : "boards"} ${listed(boards.map(({ id }) => `${id}`))}`;
}

/** An alarm that is only a warning tells the installer of something that is not set up. It says nothing about a board. */
export const isNotice = ({ code, isWarning }: Problem) => code === "ALARM" && isWarning === true;

export function problemsOf(id: number, { problems }: Site): Problem[] {
	return problems.filter((one) => one.board === id && !isNotice(one));
}

/** @returns the boards that have a problem of their own which passes the test */
export function boardsWith(site: Site, test: (problem: Problem) => boolean): BoardRow[] {
	return site.boards.filter(({ id }) => problemsOf(id, site).some(test));
}

export const silentBoards = (site: Site) => boardsWith(site, ({ code }) => code === "NO_ANSWER");

const labelled = (holder: string | undefined, boards: readonly BoardRow[]) =>
	boards.find(({ id }) => holder === `board ${id}`);

/** @returns the name of the board that has this label, or else the label */
export function holderName(holder: string, { boards }: Site): string {
	return labelled(holder, boards)?.name ?? visible(holder);
}

/** @returns true if the label is that of a silent board. Such a board stays the holder until its lease runs out */
export function isMissing(holder: string | undefined, site: Site): boolean {
	return labelled(holder, silentBoards(site)) !== undefined;
}

/**
 * @param holder a label, or undefined for an output without a job. Unless it names a board, it may be any board
 * @returns true if there is recent word of the holder
 */
export function isHeard(holder: string | undefined, site: Site): boolean {
	const { boards, isRecent } = site;
	return isRecent && (labelled(holder, boards) ? !isMissing(holder, site) : !boards.some((one) => one.isJustLost));
}

/** @returns the problem that says more about a job than its holder does. A board's fault concerns only that board */
export function jobProblem(job: string, { problems }: Site): Problem | undefined {
	return problems.find(
		({ board, code, name }) => name === job && code.startsWith("JOB_") && (code !== "JOB_FAULT" || board === THE_SITE),
	);
}
