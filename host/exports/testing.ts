/**
 * Tests a program on simulated boards, in simulated time. docs/testing.md is the guide.
 *
 * In the examples, `main.js` is the program of examples/pump, which drives pin 4 high on the board that holds the job
 * "pump". Unless an example starts its own boards, `boards` is three boards that run this program, and one of them
 * already drives the pump. `assert` is that of `node:assert/strict`.
 */
export type { Post } from "../../application/alerts/post.ts";
export type { Connections, DS18B20, I2CDevice, SerialDevice } from "../../platform/simulated/wiring.ts";
export { checkStateMachine } from "../conformance/check.ts";
export type { StateMachineOptions } from "../conformance/trial.ts";
export type { Board, Link } from "../testing/board.ts";
export { Boards, type BoardsOptions, type Rule } from "../testing/boards.ts";
export type { ClientsOptions } from "../testing/clients.ts";
export type { FaultReport } from "../testing/faults/report.ts";
export { type FaultOptions, RuleBroken, tryFaults } from "../testing/faults/try-faults.ts";
