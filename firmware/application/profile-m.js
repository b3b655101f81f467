/** The module "balsa" of manifest-application-m.json. That name is in no folder, so its imports cannot be relative. */
import { PROFILE_M } from "core/limits";
import { Replica } from "core/replica/replica";
import { clusterClass } from "firmware/application/cluster";

export { ClusterError } from "core/application/errors";
export default clusterClass(Replica, PROFILE_M);
