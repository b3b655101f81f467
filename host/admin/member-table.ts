/** The members as a table for people, and as JSON. */
import { isVoting, ROLE_NONE } from "../../core/configuration.ts";
import { type MemberRow, type Membership, memberRoleName } from "../../platform/node/client/membership.ts";
import { addressName } from "../../platform/node/drivers/network.ts";
import { sharedNumbers } from "./backup/file.ts";
import { table } from "./status-table.ts";
import { TIMEOUTS } from "./timeouts.ts";

/** The stage of a member: for example a learner that catches up. */
function stageOf(membership: Membership, row: MemberRow): string {
	if (membership.configuration.isJoint()) {
		const [was, will] = [isVoting(row.outgoingRole), isVoting(row.role)];
		if (was !== will) return was ? "joint: leaving" : "joint: entering";
	}
	if (membership.leads(row)) return "leader";
	if (row.role === ROLE_NONE) return "leaving";
	if (row.match === membership.lastIndex) return isVoting(row.role) ? "votes" : "caught up";
	return isVoting(row.role) ? "votes, behind" : "catching up";
}

function addressOf({ address, port }: MemberRow): string {
	return address === 0 ? "-" : `${addressName(address)}:${port}`;
}

/** @returns a table head, one line for each member, and the configuration */
export function memberTable(membership: Membership): string[] {
	const { commitIndex, configuration, lastIndex, leader, rows, term } = membership;
	const priorities = rows.some((row) => row.priority !== 0);
	const cells = [
		["id", "incarnation", "role", ...(priorities ? ["priority"] : []), "address", "match/last", "stage"],
		...rows.map((row) => [
			String(row.id),
			String(row.incarnation),
			memberRoleName(row.role === ROLE_NONE ? row.outgoingRole : row.role),
			...(priorities ? [String(row.priority ?? 0)] : []),
			addressOf(row),
			`${row.match}/${lastIndex}`,
			stageOf(membership, row),
		]),
	];
	const numbers = [
		...(configuration.electionMsMin === TIMEOUTS.hosts.electionMsMin ? ["timeouts of hosts"] : []),
		...(configuration.leaseMs > 0 ? [`leases of ${configuration.leaseMs} ms`] : []),
		...(configuration.quietAfterMs > 0 ? [`quiet after ${configuration.quietAfterMs} ms`] : []),
	];
	const state = configuration.isJoint()
		? "joint"
		: commitIndex < configuration.index
			? "not committed yet"
			: "committed";
	return [
		...table(cells, cells[0].length),
		[
			`configuration ${configuration.index}, ${state}`,
			`leader ${leader === 0 ? "-" : leader} of term ${term}`,
			...numbers,
		].join("; "),
	];
}

export function membersJson(membership: Membership): object {
	const { commitIndex, configuration, lastIndex, leader, rows, term } = membership;
	const { index } = configuration;
	return {
		index,
		isCommitted: commitIndex >= index,
		isJoint: configuration.isJoint(),
		leader,
		term,
		commitIndex,
		lastIndex,
		members: rows.map((row) => ({
			id: row.id,
			incarnation: row.incarnation,
			role: memberRoleName(row.role),
			...(configuration.isJoint() ? { outgoingRole: memberRoleName(row.outgoingRole) } : {}),
			priority: row.priority ?? 0,
			address: addressOf(row),
			match: row.match,
			stage: stageOf(membership, row),
		})),
		...sharedNumbers(configuration),
	};
}
