/**
 * The parts of Balsa that do no I/O, for other engines and platforms. A node is a `Replica` over the ports, and
 * `formatNode` prepares its flash. The same `Client` works on boards and on hosts. A `StateMachine` of your own takes the
 * place of the key-value store (docs/state-machine.md).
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
export * from "../../core/limits";
export type * from "../../core/ports";
export * from "../../core/program";
export * from "../../core/reasons";
export { formatNode } from "../../core/replica/format";
export type * from "../../core/replica/node-ports";
export { readSurvivor } from "../../core/replica/recover";
export { Replica } from "../../core/replica/replica";
export { Reply } from "../../core/reply";
export type { StateMachine } from "../../core/state-machine";
export * from "./recipes";
