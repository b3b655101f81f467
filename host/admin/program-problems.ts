/** Asks members whether their programs have failed, and words the answers as problems. */
import { inert } from "../../firmware/esp32/text";
import type { BalsaClient } from "../../platform/node/client/client";
import { type ProgramFailure, readProgramFailure } from "../../platform/node/client/records";
import type { Problem } from "./status-problems";

/** A failure after which the program goes on is a problem for so long. */
const RECENT_MS = 3_600_000;

/** @returns the error in one line that cannot steer a terminal */
export function errorLine({ error }: ProgramFailure): string {
	return inert(error.replace(/\s+/g, " "));
}

function wordsOf({ ageMs, name }: ProgramFailure): readonly [happened: string, advice: string] | undefined {
	const update = "Correct the program, and send it with `balsa update`";
	if (name === "PROGRAM_LEFT_OUT") return ["has crashed too often, and is left out for five minutes", update];
	if (name === "PROGRAM_ENDED")
		return ["has ended with an error", `Its main function runs again only after a restart. ${update}`];
	if (ageMs >= RECENT_MS) return undefined;
	if (name === "PROGRAM_CRASHED") return ["has crashed within the last hour, and was started again", update];
	return name === "PROGRAM_ERROR" ? ["has not caught a rejection within the last hour", update] : undefined;
}

export function programProblems(id: number, failure: ProgramFailure | null | undefined): Problem[] {
	const words = failure && wordsOf(failure);
	if (!failure || !words) return [];
	const error = errorLine(failure);
	const text = `the program of member ${id} ${words[0]}: ${error}. ${words[1]} (docs/debugging.md)`;
	return [{ name: failure.name, members: [id], isOfCluster: false, text, error }];
}

export async function askPrograms(client: BalsaClient, ids: readonly number[], timeoutMs: number): Promise<Problem[]> {
	const ask = async (id: number) => programProblems(id, await readProgramFailure(client.connection, id, timeoutMs));
	return (await Promise.all(ids.map(ask))).flat();
}
