/** `balsa/client`: the clients for programs on Node.js (docs/client.md). Start with `connect`; `BalsaClient` is the lower level. */
export { ClusterError } from "../../core/application/errors";
export { SERIALIZABLE, SNAPSHOT_ISOLATION } from "../../core/client/optimistic";
export * from "../../core/reasons";
export * from "../../platform/node/client/client";
export type { Listing, RemoteCluster } from "../../platform/node/client/remote-cluster";
export { type ConnectOptions, connect } from "../connect/connect";
export * from "./recipes";
