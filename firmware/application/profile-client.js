/** The module "balsa" of manifest-client.json. That name is in no folder, so its imports cannot be relative. */
export { ClusterError } from "application/runtime/errors";
export { ClientCluster as default } from "firmware/application/client/cluster";
