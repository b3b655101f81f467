/** Asks members whether their programs have failed, and words the answers as problems. */
import { inert } from "../../firmware/board/text";
import type { BalsaClient } from "../../platform/node/client/client";
import { type ProgramFailure, readProgramFailure } from "../../platform/node/client/records";
import type { Problem } from "./status-problems";

/** A failure after which the program goes on is a problem for so long. */
const RECENT_MS = 3_600_000;
const ADVICE = "Correct the program, and send it with `balsa update` (docs/debugging.md)";

/** @returns the error in one line that cannot steer a terminal */
export function errorLine({ error }: ProgramFailure): string {
	return inert(error.replace(/\s+/g, " "));
}

export function programProblems(id: number, failure: ProgramFailure | null | undefined): Problem[] {
	if (!failure) return [];
	const error = errorLine(failure);
	const lasting = [
		{
			name: "PROGRAM_LEFT_OUT",
			text: `the program of member ${id} has crashed too often, and is left out for five minutes: ${error}. ${ADVICE}`,
		},
		{
			name: "PROGRAM_ENDED",
			text: `the program of member ${id} has ended with an error: ${error}. Its main function runs again only after a restart. ${ADVICE}`,
		},
	];
	const passing = [
		{
			name: "PROGRAM_CRASHED",
			text: `the program of member ${id} has crashed within the last hour, and was started again: ${error}. ${ADVICE}`,
		},
		{
			name: "PROGRAM_ERROR",
			text: `the program of member ${id} has left a rejection uncaught within the last hour: ${error}. ${ADVICE}`,
		},
	];
	return [...lasting, ...(failure.ageMs < RECENT_MS ? passing : [])]
		.filter(({ name }) => name === failure.name)
		.map((words) => ({ ...words, members: [id], isOfCluster: false, error }));
}

export async function askPrograms(client: BalsaClient, ids: readonly number[], timeoutMs: number): Promise<Problem[]> {
	const ask = async (id: number) => programProblems(id, await readProgramFailure(client.connection, id, timeoutMs));
	return (await Promise.all(ids.map(ask))).flat();
}
