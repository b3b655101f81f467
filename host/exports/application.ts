/** The module "balsa" on Node.js, and its types for editors. A board gets its code from its manifest (docs/application.md). */
export type { Leadership, LeadOptions } from "../../core/application/campaign";
export type { Data } from "../../core/application/data";
export { ClusterError } from "../../core/application/errors";
export type { ConsoleCommand } from "../../core/application/options";
export type { Transaction } from "../../core/application/transaction";
export {
	NodeCluster as default,
	type NodeClusterOptions as ClusterOptions,
} from "../../platform/node/member/application";
