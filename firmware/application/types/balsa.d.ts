/** The types of the module "balsa" on a board, for the SDK's build and for tsconfig-application.json. */
import { Cluster } from "../../../application/cluster.ts";
import type { ClusterOptions } from "../../../application/options.ts";

export type { Transaction } from "../../../application/calls/transaction.ts";
export type { Job, Leadership, LeadOptions } from "../../../application/job/campaign.ts";
export type { Output, OutputOptions } from "../../../application/job/output.ts";
export type { ClusterOptions, ConsoleCommand } from "../../../application/options.ts";
export type { CallOptions, Data } from "../../../application/runtime/data.ts";
export { ClusterError } from "../../../application/runtime/errors.ts";

export default class BoardCluster extends Cluster {
	/** Starts the board's member. A program makes only one `Cluster`. */
	constructor(options?: ClusterOptions);
}
