/** Reads the problems that a member's program knows by itself (core/wire/problems.ts). That needs no majority. */
import { askNode } from "../../../core/client/node-calls.ts";
import { DONE } from "../../../core/reasons.ts";
import { decodeReport } from "../../../core/text/problem-report.ts";
import { OPERATION_RECORDS } from "../../../core/wire/client-messages.ts";
import type { Finding } from "../../../core/wire/problems.ts";
import { RECORD_PROBLEMS } from "../../../core/wire/records.ts";
import type { Connection } from "./connection.ts";

/** @returns none if the member does not answer */
export async function readProblems(connection: Connection, member: number, timeoutMs: number): Promise<Finding[]> {
	const { findings } = await connection.call(
		timeoutMs,
		(client, call) => askNode(client, call, member, OPERATION_RECORDS, RECORD_PROBLEMS),
		(call) => ({
			findings:
				call?.reason === DONE
					? decodeReport(call.answer, call.answerOffset, call.answerOffset + call.answerLength)
					: [],
		}),
	);
	return findings;
}
