/** Words what the members' programs report about their work: alarms, jobs, queues and writes. */
import { ENDLESS_REST, type Finding, type ListedCode } from "../../core/wire/problems.ts";
import { inert } from "../../firmware/board/text.ts";
import { quoted } from "../terminal/help.ts";
import type { Diagnosis } from "./status-problems.ts";

const leaseAdvice = (detail: string) =>
	detail.endsWith("none is free")
		? "Leases that nobody renews end by themselves, and `balsa lease list` shows all"
		: "Each board takes a lease for each value of the option seconds, and the cluster has no more";

/** @returns the text in one line that cannot steer a terminal */
export function oneLine(text: string): string {
	return inert(text.replace(/\s+/g, " "));
}

/** The other questions of a survey find these. A board without Wi-Fi does not answer at all. */
type Surveyed =
	| `PROGRAM_${"CRASHED" | "ENDED" | "LEFT_OUT"}`
	| `NO_${"ANSWER" | "MAJORITY" | "SPACE" | "SPARE_PATH" | "WIFI"}`
	| "FLASH_WORN"
	| "NODE_FAULT";
type Lines = { [Code in Exclude<ListedCode, Surveyed>]: { code: Code; message: string } };

function wordsOf(members: readonly number[], subject: string, detail: string, isKept: boolean): Lines {
	const raised = isKept ? "kept" : "raised";
	const who = `member ${members.join(" and ")}`;
	return {
		ALARM: { code: "ALARM", message: `${subject}: ${detail} (${raised} on ${who})` },
		JOB_FAILS: {
			code: "JOB_FAILS",
			message: `the job ${subject} keeps failing to start on ${who}: ${detail}. ${detail === ENDLESS_REST ? "Check the network, and give its output a record (docs/recipes.md)" : "Check what its onStart needs, or correct the program (docs/debugging.md)"}`,
		},
		JOB_FAULT: {
			code: "JOB_FAULT",
			message: `${who} cannot do the job ${subject}: ${detail}. Repair that, and reset the fault if the program latches it. If the program no longer knows the fault, run: balsa put balsa/reset ${quoted(`${members.join(",")} ${subject}`)} (docs/alerts.md)`,
		},
		PROGRAM_ERROR: {
			code: "PROGRAM_ERROR",
			message: `the job ${subject} has an output that stays off on ${who}: ${detail} (docs/application.md)`,
		},
		RESTARTS: {
			code: "RESTARTS",
			message: `${who} keeps restarting without a crash: ${detail}, above all while its outputs switch on (docs/alerts.md)`,
		},
		BROWN_OUT: {
			code: "BROWN_OUT",
			message: `${who} has restarted because its voltage was too low: ${detail}, above all while its outputs switch on. A restart ends this warning (docs/alerts.md)`,
		},
		JOB_WITHOUT_MAJORITY: {
			code: "JOB_WITHOUT_MAJORITY",
			message: `the job ${subject} runs without a majority on ${who}, so any other board that asks for it may run it too. Bring back the network, or the members that are down (docs/alerts.md)`,
		},
		ITEMS_SET_ASIDE: {
			code: "ITEMS_SET_ASIDE",
			message: `the queue ${subject} has ${detail} set aside after the last try. Remove the cause, and then call retry() of the queue, or delete the keys that begin with ${subject}/aside/ (docs/alerts.md)`,
		},
		WRITE_REFUSED: {
			code: "WRITE_REFUSED",
			message: `${who} cannot write for ${subject}, and keeps trying: ${detail}. ${detail.startsWith("LEASE_LIMIT") ? leaseAdvice(detail) : "Make room in the store, or correct the key or its value"} (docs/alerts.md)`,
		},
		SHARE_TOTAL: {
			code: "SHARE_TOTAL",
			message: `the budget ${subject} cannot follow its total on ${who}: ${detail} (docs/alerts.md)`,
		},
		BAD_SETTING: {
			code: "BAD_SETTING",
			message: `the setting ${subject} has a value that is not allowed on ${who}: ${detail}. Put another value, or delete the key to get its default (docs/recipes.md)`,
		},
		LOAD_EXCEEDS: {
			code: "LOAD_EXCEEDS",
			message: `the load of ${who} draws more than its amount of the budget ${subject}: ${detail}. Check the load and its meter (docs/alerts.md)`,
		},
		STALE_TOTAL: {
			code: "STALE_TOTAL",
			message: `the total of the budget ${subject} is too old or missing on ${who}: ${detail}. Check the meter that writes it (docs/alerts.md)`,
		},
		STALE_LOAD: {
			code: "STALE_LOAD",
			message: `the load of ${who} on the budget ${subject} is not measured: ${detail}. Check its meter (docs/alerts.md)`,
		},
		UNKNOWN: {
			code: "UNKNOWN",
			message: `${who} reports a problem that only a later Balsa can name: ${subject} ${detail}`,
		},
	};
}

interface Reported {
	readonly id: number;
	readonly finding: Finding & { readonly isKept?: true; readonly isOfSite?: true };
}

/**
 * An alarm of the site stands while any member says something about it. It is named with the members that raise it, and
 * only if none does any more, with those that keep it.
 */
function withSiteAlarms(all: readonly Reported[]): Reported[] {
	const raised = all.flatMap(({ finding }) => (finding.code === "SITE_RAISED" ? finding.name : []));
	return all.flatMap(({ finding, id }): Reported[] => {
		if (!finding.code.startsWith("SITE_")) return [{ id, finding }];
		const alarm = { ...finding, code: "ALARM", isOfSite: true } as const;
		if (finding.code === "SITE_RAISED") return [{ id, finding: alarm }];
		return raised.includes(finding.name) ? [] : [{ id, finding: { ...alarm, isKept: true } }];
	});
}

/**
 * @param reports the findings of each member
 * @returns one problem for each finding, with all members that report it
 */
export function workProblems(reports: ReadonlyMap<number, readonly Finding[]>): Diagnosis[] {
	const all = withSiteAlarms([...reports].flatMap(([id, findings]) => findings.map((finding) => ({ id, finding }))));
	const groups = new Map<string, { finding: Reported["finding"]; members: number[] }>();
	for (const { finding, id } of all.sort((one, other) => one.id - other.id)) {
		const key = JSON.stringify(finding);
		groups.set(key, { finding, members: [...(groups.get(key)?.members ?? []), id] });
	}
	return [...groups.values()].flatMap(({ finding, members }) => {
		// Without a job's name, this is the failure of a program on 0.9.0, which has a question of its own.
		if (finding.code === "PROGRAM_ERROR" && finding.name === "") return [];
		const { isKept = false, ...problem } = { ...finding, name: oneLine(finding.name), text: oneLine(finding.text) };
		const words = Object.values(wordsOf(members, problem.name, problem.text, isKept));
		return words
			.filter(({ code }) => code === problem.code)
			.map(({ message }) => ({ ...problem, message, members, isClusterWide: false }));
	});
}
