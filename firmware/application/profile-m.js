/** The module "balsa" of manifest-application-m.json. That name is in no folder, so its imports cannot be relative. */
import { PROFILE_M } from "core/limits";
import { Replica } from "core/replica/replica";
import { MemberCluster } from "firmware/application/cluster";

export { ClusterError } from "application/runtime/errors";
export default class extends MemberCluster {
	/** @param {object} [options] */
	constructor(options) {
		super(Replica, PROFILE_M, options);
	}
}
