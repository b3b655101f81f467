/**
 * Lets the alarms of the site that the store lacks outlast a restart, so that the owner gets no end of an alarm that no
 * board has cleared. The alerts save them (../alerts/saved-state.ts), and other programs do not need this code.
 */
import { relayed } from "../../core/text/problem-report.ts";
import { type Problem, THE_SITE } from "../../core/wire/problems.ts";
import type { ProblemList } from "./list.ts";
import { ALARMS_MAX } from "./site-alarms.ts";

/** Only so many alarms keep their texts, because a board's setting has at most 4,000 bytes. */
const TEXTS_MAX = 6;

function isOfSite({ board, code }: Problem): boolean {
	return code === "ALARM" && board === THE_SITE;
}

export class SavedAlarms {
	private readonly list: ProblemList;
	/** The name and the text of each saved alarm. */
	private saved: string[][] = [];

	constructor(list: ProblemList) {
		this.list = list;
	}

	/** True if a saved alarm has ended, or has reached the store. */
	get hasEnded(): boolean {
		for (let at = 0; at < this.saved.length; at++)
			if (!this.list.site?.find(this.saved[at][0])?.isUnstored) return true;
		return false;
	}

	restore(saved: string[][]): void {
		this.saved = saved;
		for (const { 0: name, 1: text } of saved) this.list.siteAlarms.hold(name, text);
	}

	/** Lets an alarm of the site stand until a board clears it. It ignores other problems. */
	hold(problem: Problem): void {
		if (isOfSite(problem)) this.list.siteAlarms.hold(problem.name, problem.text);
	}

	/** @returns what to save. An alarm keeps its first text, so that a changing number in it wears no flash */
	update(): string[][] {
		const { saved } = this;
		const { site } = this.list;
		if (!site) return saved;
		const unstored = site.alarms.filter(({ isUnstored }) => isUnstored).slice(0, ALARMS_MAX);
		this.saved = unstored.map((alarm, at) => {
			const text = saved.find(({ 0: name }) => name === alarm.name)?.[1] || relayed(alarm).text;
			return [alarm.name, at < TEXTS_MAX ? text : ""];
		});
		return this.saved;
	}

	/**
	 * @returns true for an alarm of the site whose post should wait a little: for its whole text, or because no board has
	 * raised it since the boot, so that it may be cleared at once
	 */
	isDoubtful(problem: Problem, uptimeMs: number): boolean {
		const alarm = isOfSite(problem) ? this.list.site?.find(problem.name) : undefined;
		return alarm !== undefined && (alarm.raisedMs === Infinity || alarm.awaitsText(uptimeMs));
	}
}
