/** What the parts of `npm run check -- takeover` share. */
import type { LeadOptions } from "../../../core/application/job/campaign";
import { LEADER } from "../../../core/raft/data/role";
import type { Board } from "../../../host/exports/testing";

export type Terms = Pick<LeadOptions, "seconds" | "exact">;

export const LEASES: readonly Terms[] = [
	{ seconds: 5 },
	{ seconds: 4, exact: true },
	{ seconds: 3, exact: true },
	{ seconds: 2, exact: true },
	{ seconds: 3 },
];

export function nameOf({ exact, seconds }: Terms): string {
	return `${seconds} s${exact ? ", exact" : ""}`;
}

export function leads(board: Board): boolean {
	return board.member?.raft.role === LEADER;
}

export function medianAndWorst(milliseconds: readonly number[]): string {
	const sorted = [...milliseconds].sort((one, other) => one - other).map((each) => (each / 1000).toFixed(2));
	return `median ${sorted[sorted.length >> 1]} s, worst ${sorted.at(-1)} s`;
}
