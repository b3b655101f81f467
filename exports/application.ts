/** The types of the module "balsa", for editors. A board gets its code from its manifest (docs/application.md). */
import { Cluster as Base } from "../core/application/cluster";
import type { ClusterOptions } from "../core/application/options";

export type { Leadership, LeadOptions } from "../core/application/campaign";
export type { Data } from "../core/application/data";
export { ClusterError } from "../core/application/errors";
export type { ClusterOptions, ConsoleCommand } from "../core/application/options";
export type { Transaction } from "../core/application/transaction";

declare class Cluster extends Base {
	constructor(options?: ClusterOptions);
}
export default Cluster;
