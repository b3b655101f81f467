/** Runs a member of a cluster inside a Node.js process. `balsa format` makes its flash file. */

export * from "../../platform/node/member/member.ts";
export { Refusal } from "../../platform/node/refusal.ts";
