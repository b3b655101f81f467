/** The module "balsa" of manifest-application-f.json. That name is in no folder, so its imports cannot be relative. */
import { PROFILE_F } from "core/limits";
import { LsmReplica } from "core/replica/lsm/replica";
import { MemberCluster } from "firmware/application/cluster";

export { ClusterError } from "application/runtime/errors";
export default class extends MemberCluster {
	/** @param {object} [options] */
	constructor(options) {
		super(LsmReplica, PROFILE_F, options);
	}
}
