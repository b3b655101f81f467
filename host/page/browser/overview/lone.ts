/** Words what boards without a majority know by themselves. */
import type { LoneState } from "../../../../application/page/protocol.ts";
import { type BoardRow, visible } from "../../../entities/model.ts";
import { named, type Site, silentBoards } from "./site.ts";
import { problemOf } from "./state.ts";
import { type Summary, withAlarms } from "./summary.ts";

/** The outcome of asking all boards, when none has a majority. */
export interface Outage {
	readonly states: readonly LoneState[];
	/** False if a board has answered without saying which one it is, as it does while it still knows a leader. */
	readonly isWhole: boolean;
}

const titleOf = ({ name, title }: LoneState["jobs"][number]) => title ?? `“${visible(name)}”`;

/** @param known the members in the last state with a majority, for when no board has told its own */
export function loneSite({ isWhole, states }: Outage, known: readonly BoardRow[] = []): Site {
	const members = [...(states[0]?.members ?? known), ...states.map(({ board }) => board)];
	const boards = [...new Map(members.map((board) => [board.id, board])).values()].sort((a, b) => a.id - b.id);
	const answers = boards.flatMap(({ id }) => {
		if (states.some(({ board }) => board.id === id)) return problemOf("NO_LEADER", id);
		return isWhole ? problemOf("NO_ANSWER", id) : [];
	});
	// The summary itself says that.
	const own = states.flatMap(({ problems }) => problems).filter(({ code }) => !code.endsWith("_MAJORITY"));
	return { boards, problems: [...answers, ...own], isRecent: false };
}

export function loneSummary({ states }: Outage, site: Site): Summary {
	const working = states.flatMap(({ board, jobs }) => (jobs.length > 0 ? board : []));
	const work =
		working.length === 0
			? "The work has probably stopped. The boards work only while more than half of them reach each other."
			: `Some work goes on at ${named(working)}.`;
	const silent = silentBoards(site);
	const advice = `${work} Check the power and the network of ${silent.length > 0 ? named(silent) : "the boards"}.`;
	return withAlarms({ tone: "alarm", title: "The boards have no majority", advice }, undefined, site);
}

/** @returns a row for each output of each job that runs, or for the job itself if it has none */
export function loneWork({ states }: Outage): { name: string; value: string }[] {
	return states.flatMap(({ board, jobs }) =>
		jobs.flatMap((job) => {
			const name = `${titleOf(job)} at ${named([board])}`;
			if (job.outputs.length === 0) return { name, value: "Running" };
			return job.outputs.map(({ isOn, pin }) => ({
				name: job.outputs.length > 1 ? `${name}, pin ${pin}` : name,
				value: isOn ? "On" : "Off",
			}));
		}),
	);
}
