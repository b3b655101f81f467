/** Words what the members' programs report about their work: alarms, jobs, queues and writes. */
import { ENDLESS_REST, type Finding } from "../../core/wire/problems";
import { inert } from "../../firmware/board/text";
import type { Problem } from "./status-problems";

/** @returns the text in one line that cannot steer a terminal */
export function oneLine(text: string): string {
	return inert(text.replace(/\s+/g, " "));
}

function wordsOf(members: readonly number[], subject: string, detail: string) {
	const who = `member ${members.join(" and ")}`;
	return [
		{ name: "ALARM", text: `${subject}: ${detail} (raised on ${who})` },
		{
			name: "JOB_FAILS",
			text: `the job ${subject} keeps failing to start on ${who}: ${detail}. ${detail === ENDLESS_REST ? "Check the network, and give its output a record (docs/record.md)" : "Check what its onStart needs, or correct the program (docs/debugging.md)"}`,
		},
		{
			name: "JOB_WITHOUT_MAJORITY",
			text: `the job ${subject} runs without a majority on ${who}, so other boards may run it too. Bring back the network, or the members that are down (docs/debugging.md)`,
		},
		{
			name: "ITEMS_SET_ASIDE",
			text: `the queue ${subject} has ${detail} set aside after the last try. Remove the cause, and then call retry() of the queue, or delete the keys that begin with ${subject}/aside/ (docs/debugging.md)`,
		},
		{
			name: "WRITE_REFUSED",
			text: `${who} cannot write for ${subject}, and keeps trying: ${detail}. Make room in the store, or correct the key or its value (docs/debugging.md)`,
		},
		{ name: "SHARE_TOTAL", text: `the budget ${subject} has no valid total on ${who}: ${detail} (docs/debugging.md)` },
		{
			name: "LOAD_EXCEEDS",
			text: `the load of ${who} draws more than its amount of the budget ${subject}: ${detail}. Check the load and its meter (docs/debugging.md)`,
		},
		{
			name: "STALE_TOTAL",
			text: `the total of the budget ${subject} is too old or missing on ${who}: ${detail}. Check the meter that writes it (docs/debugging.md)`,
		},
		{ name: "UNKNOWN", text: `${who} reports a problem that only a later Balsa can name: ${subject} ${detail}` },
	];
}

/**
 * Failed programs and the problems of the node are left out, because the other questions of a survey also learn of them
 * from older firmware.
 * @param reports the findings of each member
 * @returns one problem for each finding, with all members that report it
 */
export function workProblems(reports: ReadonlyMap<number, readonly Finding[]>): Problem[] {
	const all = [...reports].flatMap(([id, findings]) => findings.map((finding) => ({ id, finding })));
	const groups = new Map<string, { finding: Finding; members: number[] }>();
	for (const { finding, id } of all.sort((one, other) => one.id - other.id)) {
		const key = JSON.stringify(finding);
		groups.set(key, { finding, members: [...(groups.get(key)?.members ?? []), id] });
	}
	return [...groups.values()].flatMap(({ finding, members }) => {
		const [subject, detail] = [oneLine(finding.name), oneLine(finding.text)];
		const words = wordsOf(members, subject, detail).filter(({ name }) => name === finding.code);
		return words.map((one) => ({ ...one, members, isOfCluster: false, subject, detail }));
	});
}
