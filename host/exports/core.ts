/**
 * The parts of Balsa that do no I/O, for other engines and platforms. A node is a `Replica` over the ports, and
 * `formatNode` prepares its flash. The same `Client` works on boards and on hosts. A `StateMachine` of your own takes the
 * place of the key-value store (docs/state-machine.md). examples/five-nodes.mjs is a whole program.
 */
export { crc32c } from "../../core/bytes";
export { Client } from "../../core/client/client";
export { propose } from "../../core/client/commands";
export type { ClientLimits } from "../../core/client/limits";
export * from "../../core/client/optimistic";
export { CallPromises } from "../../core/client/recipes/call-promises";
export type { CallAnswer, Driver, Verb } from "../../core/client/recipes/driver";
export * from "../../core/client/store-calls";
export { TransactionBuilder } from "../../core/client/transaction-builder";
export * from "../../core/configuration";
export { ENTRY_COMMAND } from "../../core/entry";
export { READY, STARTING } from "../../core/journal/status";
export * from "../../core/limits";
export type * from "../../core/ports";
export * from "../../core/program";
export { COUNT_ONLY, KEYS_ONLY } from "../../core/range-flags";
export * from "../../core/reasons";
export { formatNode, joiningConfiguration } from "../../core/replica/format";
export { LsmReplica } from "../../core/replica/lsm/replica";
export type * from "../../core/replica/node-ports";
export { readSurvivor } from "../../core/replica/recover";
export { Replica } from "../../core/replica/replica";
export { Reply } from "../../core/reply";
export { STATE_INTEGERS, type StateMachine } from "../../core/state-machine";
export { BODY_OFFSET } from "../../core/wire/frame";
export * from "./recipes";
export { configurationOf, leaderOf } from "./replica-state";
