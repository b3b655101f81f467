/**
 * The parts of Balsa that do no I/O, for other engines and platforms. A node is a `Replica` over the ports, and
 * `formatNode` prepares its flash. The same `Client` works on boards and on hosts. A `StateMachine` of your own takes the
 * place of the key-value store (docs/state-machine.md). examples/five-nodes.mjs is a whole program.
 */
export * from "../../core/exports/core.ts";
export { LsmReplica } from "../../core/replica/lsm/replica.ts";
