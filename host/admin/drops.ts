/** The datagrams that a node has dropped, by reason. */
import { STATUS_TABLE } from "../../platform/node/client/status-columns.ts";

/**
 * @returns each reason with its count since boot. A status has no column for the last one (core/wire/status.ts), and an
 * older member's has fewer columns
 */
export function dropsOf(status: Readonly<Record<string, number>>): (readonly [string, number])[] {
	const counted = STATUS_TABLE.flatMap(({ drop, name }) =>
		drop === undefined ? [] : [[drop, status[name] ?? 0] as const],
	);
	return [...counted, ["throttled", counted.reduce((rest, [, count]) => rest - count, status["datagramsDropped"])]];
}
