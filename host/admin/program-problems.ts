/** Asks members for the problems of their programs, and words the answers as problems. */
import { type Finding, RECENT_FAILURE_MS } from "../../core/wire/problems.ts";
import type { BalsaClient } from "../../platform/node/client/client.ts";
import { readProblems } from "../../platform/node/client/problems.ts";
import { type ProgramFailure, readProgramFailure } from "../../platform/node/client/records.ts";
import type { Diagnosis } from "./status-problems.ts";
import { oneLine, workProblems } from "./work-problems.ts";

const ADVICE = "Correct the program, and send it with `balsa update` (docs/debugging.md)";

/** @returns the error in one line that cannot steer a terminal */
export function errorLine({ error }: Pick<ProgramFailure, "error">): string {
	return oneLine(error);
}

/** @param findings of the same member. Only they say whether a crash is that of an outage */
export function programProblems(
	id: number,
	failure: ProgramFailure | null | undefined,
	findings: readonly Finding[] = [],
): Diagnosis[] {
	if (!failure) return [];
	const error = errorLine(failure);
	const isOfOutage = findings.some(({ code, isWarning }) => code === "PROGRAM_CRASHED" && isWarning);
	const lasting = [
		{
			code: "PROGRAM_LEFT_OUT",
			message: `the program of member ${id} has crashed too often, and is left out for five minutes: ${error}. ${ADVICE}`,
		},
		{
			code: "PROGRAM_ENDED",
			message: `the program of member ${id} has failed, and has not started again yet: ${error}. If an outage or a full store is the cause, end that first. ${ADVICE}`,
		},
	];
	const passing = [
		isOfOutage
			? {
					code: "PROGRAM_CRASHED",
					message: `the program of member ${id} has crashed in an outage within the last hour, and was started again: ${error}. Catch that error if the program must run on through an outage (docs/debugging.md)`,
					isWarning: true as const,
				}
			: {
					code: "PROGRAM_CRASHED",
					message: `the program of member ${id} has crashed within the last hour, and was started again: ${error}. ${ADVICE}`,
				},
		{
			code: "PROGRAM_ERROR",
			message: `the program of member ${id} has left a rejection uncaught within the last hour: ${error}. ${ADVICE}`,
		},
	];
	return [...lasting, ...(failure.ageMs < RECENT_FAILURE_MS ? passing : [])]
		.filter(({ code }) => code === failure.name)
		.map((words) => ({ ...words, members: [id], isClusterWide: false, text: error }));
}

/** @returns the alarms, then the failed programs, and then the other problems of the work */
export async function askPrograms(
	client: BalsaClient,
	ids: readonly number[],
	timeoutMs: number,
): Promise<Diagnosis[]> {
	const { connection } = client;
	const askFailure = (id: number) => readProgramFailure(connection, id, timeoutMs);
	const askWork = async (id: number) => [id, await readProblems(connection, id, timeoutMs)] as const;
	const [failures, reports] = await Promise.all([Promise.all(ids.map(askFailure)), Promise.all(ids.map(askWork))]);
	const work = workProblems(new Map(reports));
	const failed = reports.flatMap(([id, findings], at) => programProblems(id, failures[at], findings));
	const isAlarm = ({ code }: Diagnosis) => code === "ALARM";
	return [...work.filter(isAlarm), ...failed, ...work.filter((problem) => !isAlarm(problem))];
}
