import type { Cluster } from "../../core/application/cluster";
import type { ClusterOptions } from "../../core/application/options";

declare const ChipCluster: new (options?: ClusterOptions) => Cluster;
export default ChipCluster;
