/** `balsa/client`: the client for applications on Node.js. */
export { SERIALIZABLE, SNAPSHOT_ISOLATION } from "../../core/client/optimistic";
export * from "../../core/reasons";
export * from "../../platform/node/client/client";
export * from "./recipes";
