/** The numbers of a node's status that Prometheus gets, with their names, units and meanings. */
import { LEADER } from "../../../core/raft/data/role.ts";
import { STATUS_AGE_UNKNOWN } from "../../../core/wire/status.ts";
import type { Status } from "../../../platform/node/client/client.ts";
import { STATUS_TABLE } from "../../../platform/node/client/status-columns.ts";

export interface NodeMetric {
	/** After `balsa_`. The name of a counter ends in `_total`; a counter begins again at 0 when its node boots. */
	readonly name: string;
	readonly help: string;
	/** @returns undefined if the node does not report the number */
	readonly of: (status: Status) => number | undefined;
}

const seconds = (ms: number | undefined) => (ms === undefined || ms === STATUS_AGE_UNKNOWN ? undefined : ms / 1000);

export const NODE_METRICS: readonly NodeMetric[] = [
	{ name: "has_leader", help: "1 if the node knows a leader.", of: ({ leader }) => (leader === 0 ? 0 : 1) },
	{ name: "is_leader", help: "1 if the node leads.", of: ({ role }) => (role === LEADER ? 1 : 0) },
	{
		name: "leader_age_seconds",
		help: "Time since the node heard the leader; at the leader, since a majority answered it.",
		of: ({ leaderAgeMs }) => seconds(leaderAgeMs),
	},
	{
		name: "flash_life_seconds",
		help: "Time until the flash is worn out, if the node writes as much as since its boot; missing in the first hour.",
		of: ({ flashDays }) => (flashDays > 0 ? flashDays * 86_400 : undefined),
	},
	{ name: "uptime_seconds", help: "Time since the node booted.", of: ({ uptimeMs }) => seconds(uptimeMs) },
	...STATUS_TABLE.flatMap(({ metric, name }) =>
		metric === undefined ? [] : { name: metric[0], help: metric[1], of: (status: Status) => status[name] },
	),
];
