/** What the parts of `npm run check -- takeover` share. */
import type { LeadOptions } from "../../../application/job/campaign.ts";
import { LEADER } from "../../../core/raft/data/role.ts";
import type { Board } from "../../../host/exports/testing.ts";

/** A job has one output. Without `onStop`, it has the small margin. */
export interface Terms {
	readonly seconds?: number;
	readonly hasOnStop?: boolean;
}

export const LEASES: readonly Terms[] = [
	{},
	{ hasOnStop: true },
	{ seconds: 3 },
	{ seconds: 2 },
	{ seconds: 2, hasOnStop: true },
];

export function nameOf({ hasOnStop, seconds }: Terms): string {
	return `${seconds ? `${seconds} s` : "default"}${hasOnStop ? ", onStop" : ""}`;
}

export function optionsOf({ hasOnStop, seconds }: Terms): Partial<LeadOptions> {
	return { ...(seconds && { seconds }), ...(hasOnStop && { onStart() {}, onStop() {} }) };
}

export function leads(board: Board): boolean {
	return board.member?.raft.role === LEADER;
}

export function medianAndWorst(milliseconds: readonly number[]): string {
	const sorted = [...milliseconds].sort((one, other) => one - other).map((each) => (each / 1000).toFixed(2));
	return `median ${sorted[sorted.length >> 1]} s, worst ${sorted.at(-1)} s`;
}
