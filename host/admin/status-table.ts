/** The members' statuses as a table. */
import { ROLE_LEARNER, ROLE_NONE } from "../../core/configuration.ts";
import { statusName } from "../../core/journal/status.ts";
import { FOLLOWER } from "../../core/raft/data/role.ts";
import { AMNESIA_ROLE, roleName, WORN_OUT } from "../../core/wire/status.ts";
import type { Status } from "../../platform/node/client/client.ts";
import { hex32 } from "../../platform/node/drivers/cluster-id.ts";

/**
 * @returns the node's role; for a follower also that it does not vote; for a leader also that no other node stores what
 * it has committed
 */
export function roleText({ memberRole, role, singleCopy, witness }: Status): string {
	if (role === FOLLOWER && memberRole === ROLE_NONE) return "no member";
	if (witness === 1) return "witness";
	if (role === FOLLOWER && memberRole === ROLE_LEARNER) return "learner";
	return singleCopy === 1 ? `${roleName(role)}, single copy` : roleName(role);
}

/** @returns days, or from two years on years: the estimate is not more exact */
function daysText(days: number): string {
	if (days === WORN_OUT) return "worn out";
	return days < 730 ? `${days} days` : `${Math.floor(days / 365)} years`;
}

function freeText(bytes: number): string {
	return bytes < 2 ** 20 ? `${Math.floor(bytes / 1024)}K free` : `${Math.floor(bytes / 2 ** 20)}M free`;
}

/** The head and the text of each column. A status that the leader gives for a witness lacks most numbers. */
export const STATUS_COLUMNS: readonly (readonly [string, (status: Status) => string])[] = [
	// A node that does not run shows the reason: UNFORMATTED, or the result of its journal's recovery.
	[
		"role",
		(status) => {
			if (status.role === AMNESIA_ROLE) return "AMNESIA";
			return status.journal > 0 ? statusName(status.journal) : roleText(status);
		},
	],
	["term", (status) => String(status.term)],
	["commit", (status) => String(status.commitIndex ?? "-")],
	["applied", (status) => String(status.appliedIndex ?? "-")],
	["leader", (status) => (status.leader === 0 ? "-" : String(status.leader))],
	// A node takes nearly all of a board's heap at its start, so a percentage would look like an alarm.
	["heap", ({ heapBytes, heapUsedBytes }) => (heapBytes > 0 ? freeText(heapBytes - heapUsedBytes) : "-")],
	["packets", ({ datagramsReceived: got, datagramsSent: sent }) => (got === undefined ? "-" : `${got}/${sent}`)],
	["programs", (status) => String(status.flashPrograms ?? "-")],
	["flash lasts", ({ flashDays }) => (flashDays > 0 ? daysText(flashDays) : "-")],
	["hash", ({ stateHash }) => (stateHash === undefined ? "-" : hex32(stateHash))],
];

/**
 * @param rows rows of cells, the table head first; a row may be shorter than the head
 * @param left number of columns that are aligned to the left; the others are aligned to the right
 * @returns one line for each row, with two spaces between columns
 */
export function table(rows: readonly (readonly string[])[], left: number): string[] {
	const widths = rows[0].map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
	return rows.map((row) =>
		row
			.map((cell, column) => (column < left ? cell.padEnd(widths[column]) : cell.padStart(widths[column])))
			.join("  ")
			.trimEnd(),
	);
}
