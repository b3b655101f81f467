/** The types of the module "balsa" on a board, for the SDK's build and for tsconfig-application.json. */
import { Cluster } from "../../../application/cluster";
import type { ClusterOptions } from "../../../application/options";

export type { Transaction } from "../../../application/calls/transaction";
export type { Job, Leadership, LeadOptions } from "../../../application/job/campaign";
export type { Output, OutputOptions } from "../../../application/job/output";
export type { ClusterOptions, ConsoleCommand } from "../../../application/options";
export type { CallOptions, Data } from "../../../application/runtime/data";
export { ClusterError } from "../../../application/runtime/errors";

export default class BoardCluster extends Cluster {
	/** Starts the board's member. A program makes only one `Cluster`. */
	constructor(options?: ClusterOptions);
}
