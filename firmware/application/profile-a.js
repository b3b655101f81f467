/** The module "balsa" of manifest-application.json. That name is in no folder, so its imports cannot be relative. */
import { PROFILE_A } from "core/limits";
import { Replica } from "core/replica/replica";
import { clusterClass } from "firmware/application/cluster";

export { ClusterError } from "core/application/errors";
export default clusterClass(Replica, PROFILE_A);
