/** Puts the results into the text of docs/evidence.md. */
import { inWords, sumOf } from "./covered";
import { isComplete, type LargeRun, latestOf, passesOf, type Results } from "./results";

const LARGE_RUN = /(?<=<!-- large run -->\n).*(?=<!-- end of large run -->)/s;

function largeLine(name: string, run: LargeRun): string {
	const passes = passesOf(run);
	const failures = run.results.filter(({ state }) => state === "failed").length;
	const open = latestOf(run).length > passes.length ? "**failed**" : "is **unfinished**";
	return [
		// All portions had the same source, so the first one's commit stands for them all.
		`- \`${name}\` ${isComplete(run) ? "passed" : open} (${run.results[0].commit}).`,
		`${passes.length} of ${run.commands.length} portions have passed.`,
		...(passes.length > 0 ? [`They covered ${inWords(sumOf(passes.map(({ covered }) => covered)))}.`] : []),
		...(failures > 0 ? [`Failed attempts: ${failures}.`] : []),
	].join(" ");
}

function largeText(large: Results["large"]): string {
	const lines = Object.entries(large).flatMap(([name, runs]) => runs.map((run) => largeLine(name, run)));
	if (lines.length === 0) return "**No large run has been made yet.**";
	return `These are the results of the large run so far:\n\n${lines.join("\n")}`;
}

/** @returns the page, with new text in the last two cells of each check's row, and between the marks of the large run */
export function withResults(page: string, { large, short }: Results): string {
	if (!LARGE_RUN.test(page)) throw new Error("The page has lost its two marks for the large run. Restore them.");
	let text = page.replace(LARGE_RUN, `\n${largeText(large)}\n\n`);
	for (const [name, result] of Object.entries(short)) {
		const row = new RegExp(`^(\\| \`${name}\` \\|[^|\\n]*\\|).*`, "m");
		if (!row.test(text)) throw new Error(`The page has no row for the check "${name}". Add one.`);
		const cells = result.state === "passed" ? `${inWords(result.covered) || "not recorded"} | passed` : "| **failed**";
		text = text.replace(row, `$1 ${cells} (${result.commit}) |`);
	}
	return text;
}
