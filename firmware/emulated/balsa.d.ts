import type { Cluster } from "../../application/cluster";
import type { ClusterOptions } from "../../application/options";

declare const ChipCluster: new (options?: ClusterOptions) => Cluster;
export default ChipCluster;
