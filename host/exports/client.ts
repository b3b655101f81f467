/**
 * Lets a Node.js program use a cluster without being a member. docs/client.md is the guide. Start with `connect`, which
 * returns a `RemoteCluster`. `BalsaClient` is the lower level, which also has revisions, leases and administration.
 *
 * In the examples, `cluster` is the result of `connect`.
 */
export { ClusterError } from "../../application/runtime/errors.ts";
export { SERIALIZABLE, SNAPSHOT_ISOLATION } from "../../core/client/optimistic.ts";
export * from "../../core/client/recipes/all.ts";
export * from "../../core/reasons.ts";
export {
	KEYS_ADD,
	KEYS_REMOVE,
	KEYS_USE,
	UPDATE_BEGIN,
	UPDATE_CONFIRM,
	UPDATE_INSTALL,
	UPDATE_LOOK,
	UPDATE_REJECT,
	UPDATE_REVERT,
	UPDATE_WRITE,
} from "../../core/wire/client-messages.ts";
export * from "../../platform/node/client/client.ts";
export type { Listing, RemoteCluster } from "../../platform/node/client/remote-cluster.ts";
export { type ConnectOptions, connect } from "../connect/connect.ts";
