/** What the parts of `npm run check -- takeover` share. */
import type { LeadOptions } from "../../../core/application/job/campaign";
import { LEADER } from "../../../core/raft/data/role";
import type { Board } from "../../../host/exports/testing";
import { LAST_RELEASE, releaseOf } from "../released";

/** The last release without exact leases. */
export const WITH_FLOOR = releaseOf("0.3.0");
/** The last release whose shortest lease is 3 s, and whose renewals back off. */
const WITH_BACKOFF = releaseOf("0.4.0");
/** The releases that run beside today's code with `--safety`. */
export const MIXED_RELEASES = [WITH_FLOOR, WITH_BACKOFF, LAST_RELEASE];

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

/** Release 0.3.0 has no `Board.member`. */
export function memberOf(board: Board) {
	return board.isOn ? board.inside(({ host }) => host.node?.member) : undefined;
}

export function leads(board: Board): boolean {
	return memberOf(board)?.raft.role === LEADER;
}

export function medianAndWorst(milliseconds: readonly number[]): string {
	const sorted = [...milliseconds].sort((one, other) => one - other).map((each) => (each / 1000).toFixed(2));
	return `median ${sorted[sorted.length >> 1]} s, worst ${sorted.at(-1)} s`;
}
