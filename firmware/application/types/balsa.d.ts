/** The types of the module "balsa" on a board, for the SDK's build and for tsconfig-application.json. */
import { Cluster } from "../../../core/application/cluster";
import type { ClusterOptions } from "../../../core/application/options";

export type { CallOptions, Data } from "../../../core/application/data";
export { ClusterError } from "../../../core/application/errors";
export type { Job, Leadership, LeadOptions } from "../../../core/application/job/campaign";
export type { Output, OutputOptions } from "../../../core/application/job/output";
export type { ClusterOptions, ConsoleCommand } from "../../../core/application/options";
export type { Transaction } from "../../../core/application/transaction";

export default class BoardCluster extends Cluster {
	/** Starts the board's member. A program makes only one `Cluster`. */
	constructor(options?: ClusterOptions);
}
