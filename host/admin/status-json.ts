/**
 * The content of `balsa status --json` for a member: the numbers that the node sends, with a name next to each code.
 */
import { statusName } from "../../core/journal/status.ts";
import { PROBE, REPLICATE, SNAPSHOT } from "../../core/raft/data/progress.ts";
import { reasonName } from "../../core/reasons.ts";
import { stepDownText } from "../../core/text/event-text.ts";
import { roleName } from "../../core/wire/status.ts";
import type { Peer, Status, StatusAnswer } from "../../platform/node/client/client.ts";
import { memberRoleName } from "../../platform/node/client/membership.ts";
import type { Endpoint } from "../../platform/node/drivers/network.ts";
import type { Diagnosis } from "./status-problems.ts";

const PEER_STATES: { readonly [state: number]: string } = Object.freeze({
	[PROBE]: "probe",
	[REPLICATE]: "replicate",
	[SNAPSHOT]: "snapshot",
});

/** @returns the name of a code; null if the code is 0 or an older node does not send it */
function nameOf(code: number | undefined, name: (code: number) => string): string | null {
	return code === undefined || code === 0 ? null : name(code);
}

function namesOf({ journal, memberRole, refusal, role, stepDownReason }: Status): object {
	return {
		role: roleName(role),
		journalStatus: statusName(journal),
		memberRoleName: nameOf(memberRole, memberRoleName),
		refusalName: nameOf(refusal, reasonName),
		stepDownText: nameOf(stepDownReason, stepDownText),
	};
}

/** @param problems problems of the cluster; the member gets the names of its own ones */
export function memberJson(member: Endpoint, answer: StatusAnswer, problems: readonly Diagnosis[]): object {
	const where = { id: member.id, address: `${member.address}:${member.port}` };
	const own = problems.filter(({ members }) => members.includes(member.id));
	const names = [...new Set(own.map(({ code }) => code))];
	const work = own.filter(({ name }) => name !== undefined);
	const workProblems = work.map(({ code, name, text }) => ({ code, name, text }));
	const programError = own.find(({ code, name }) => code.startsWith("PROGRAM_") && name === undefined)?.text;
	const { reason, status } = answer;
	if (status === undefined) return { ...where, error: reasonName(reason), problems: names };
	return {
		...where,
		...status,
		...namesOf(status),
		problems: names,
		...(programError !== undefined && { programError }),
		...(workProblems.length > 0 && { workProblems }),
	};
}

/** @param peer a row of the leader's table of peers */
export function peerJson(peer: Peer): object {
	return {
		...peer,
		roleName: nameOf(peer["role"], memberRoleName),
		stateName: PEER_STATES[peer["state"]] ?? null,
		differenceName: nameOf(peer["difference"], reasonName),
	};
}
