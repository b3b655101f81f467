/**
 * Lets a program on a board share keys with the other boards, and agree on which board does a job. docs/application.md
 * is the guide. The same module runs on Node.js, where the process is a member of the cluster.
 *
 * In the examples, `cluster` is the program's `Cluster`, and the board is ready. A comment behind `trace` shows what it
 * prints.
 */

export type { Transaction } from "../../application/calls/transaction.ts";
export type { Job, Leadership, LeadOptions } from "../../application/job/campaign.ts";
export type { Output, OutputOptions } from "../../application/job/output.ts";
export type { ConsoleCommand } from "../../application/options.ts";
export type { CallOptions, Data } from "../../application/runtime/data.ts";
export { ClusterError } from "../../application/runtime/errors.ts";
export {
	NodeCluster as default,
	type NodeClusterOptions as ClusterOptions,
} from "../../platform/node/member/application.ts";
