import type { Cluster } from "../../application/cluster.ts";
import type { ClusterOptions } from "../../application/options.ts";

declare const ChipCluster: new (options?: ClusterOptions) => Cluster;
export default ChipCluster;
