/** Words what boards without a majority know by themselves. */
import type { LoneState } from "../../../../core/application/page/protocol";
import { type BoardHealth, visible } from "../../../entities/model";
import { problemOf } from "./boards";
import { named, type Summary, withAlarms } from "./summary";

const titleOf = ({ name, title }: LoneState["jobs"][number]) => title ?? `“${visible(name)}”`;

function healthOf({ board, problems }: LoneState): BoardHealth {
	// The summary itself says that.
	const others = problems.filter(({ code }) => !code.endsWith("_MAJORITY"));
	return { ...board, role: "member", problems: others.map(problemOf) };
}

export function loneSummary(states: readonly LoneState[]): Summary {
	const boards = states.map(healthOf);
	const working = boards.filter((_, at) => states[at].jobs.length > 0);
	const work =
		working.length === 0
			? "The work has probably stopped. The boards work only while more than half of them reach each other."
			: `Some work goes on at ${named(working)}.`;
	const advice = `${work} Check the boards’ power and the network.`;
	return withAlarms({ tone: "alarm", title: "The boards have no majority", advice }, undefined, boards);
}

/** @returns a row for each output of each job that runs, or for the job itself if it has none */
export function loneWork(states: readonly LoneState[]): { name: string; value: string }[] {
	return states.flatMap((state) =>
		state.jobs.flatMap((job) => {
			const name = `${titleOf(job)} at ${named([healthOf(state)])}`;
			if (job.outputs.length === 0) return { name, value: "Running" };
			return job.outputs.map(({ isOn, pin }) => ({
				name: job.outputs.length > 1 ? `${name}, pin ${pin}` : name,
				value: isOn ? "On" : "Off",
			}));
		}),
	);
}
