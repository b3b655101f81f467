/**
 * The parts of Balsa that do no I/O, for other engines and platforms. A node is a `Replica` over the ports, and
 * `formatNode` prepares its flash. The same `Client` works on boards and on hosts. A `StateMachine` of your own takes the
 * place of the key-value store (docs/state-machine.md). examples/five-nodes.mjs is a whole program.
 */
export { crc32c } from "../../core/bytes.ts";
export { Client } from "../../core/client/client.ts";
export { propose } from "../../core/client/commands.ts";
export type { ClientLimits } from "../../core/client/limits.ts";
export * from "../../core/client/optimistic.ts";
export { CallPromises } from "../../core/client/recipes/call-promises.ts";
export type { CallAnswer, Driver, Verb } from "../../core/client/recipes/driver.ts";
export * from "../../core/client/store-calls.ts";
export { TransactionBuilder } from "../../core/client/transaction-builder.ts";
export * from "../../core/configuration.ts";
export { ENTRY_COMMAND } from "../../core/entry.ts";
export { READY, STARTING } from "../../core/journal/status.ts";
export * from "../../core/limits.ts";
export type * from "../../core/ports.ts";
export * from "../../core/program.ts";
export { COUNT_ONLY, KEYS_ONLY } from "../../core/range-flags.ts";
export * from "../../core/reasons.ts";
export { formatNode, joiningConfiguration } from "../../core/replica/format.ts";
export { LsmReplica } from "../../core/replica/lsm/replica.ts";
export type * from "../../core/replica/node-ports.ts";
export { readSurvivor } from "../../core/replica/recover.ts";
export { Replica } from "../../core/replica/replica.ts";
export { Reply } from "../../core/reply.ts";
export { STATE_INTEGERS, type StateMachine } from "../../core/state-machine.ts";
export { BODY_OFFSET } from "../../core/wire/frame.ts";
export * from "./recipes.ts";
export { configurationOf, leaderOf } from "./replica-state.ts";
