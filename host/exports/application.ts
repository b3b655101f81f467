/**
 * Lets a program on a board share keys with the other boards, and agree on which board does a job. docs/application.md
 * is the guide. The same module runs on Node.js, where the process is a member of the cluster.
 *
 * In the examples, `cluster` is the program's `Cluster`, and the board is ready. A comment behind `trace` shows what it
 * prints.
 */

export type { CallOptions, Data } from "../../core/application/data";
export { ClusterError } from "../../core/application/errors";
export type { Job, Leadership, LeadOptions } from "../../core/application/job/campaign";
export type { Output, OutputOptions } from "../../core/application/job/output";
export type { ConsoleCommand } from "../../core/application/options";
export type { Transaction } from "../../core/application/transaction";
export {
	NodeCluster as default,
	type NodeClusterOptions as ClusterOptions,
} from "../../platform/node/member/application";
