/** A job that no board can run is one problem of the site, because its owner thinks of the pump and not of five boards. */
import { relayed } from "../../core/text/problem-report.ts";
import { type Problem, THE_SITE } from "../../core/wire/problems.ts";

/**
 * @param faults the boards' faults that have `isStopped`, in the order of the boards' ids
 * @returns a JOB_FAULT of the site for each job. Its text has each reason once, and names the boards if they differ
 */
export function stoppedJobs(faults: readonly Problem[]): Problem[] {
	return firstOfEach(faults, "name").map(({ code, name }) => {
		const own = faults.filter((one) => one.name === name);
		const reasons = firstOfEach(own, "text").map(({ text }, _, { length }) => {
			const boards = own.filter((one) => one.text === text).map(({ board }) => board);
			return length > 1 ? `${text} (board ${boards.join(", ")})` : text;
		});
		return Object.freeze({ code, board: THE_SITE, name, text: relayed({ name, text: reasons.join("; ") }).text });
	});
}

function firstOfEach(faults: readonly Problem[], field: "name" | "text"): Problem[] {
	return faults.filter((fault) => faults.find((one) => one[field] === fault[field]) === fault);
}
