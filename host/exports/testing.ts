/** `balsa/testing`: an application on simulated boards, in simulated time (docs/application.md). */
export type { Connections, I2CDevice, SerialDevice } from "../../platform/hardware/wiring";
export type { Board, Link } from "../testing/board";
export { Boards, type BoardsOptions, type Rule } from "../testing/boards";
export type { ClientsOptions } from "../testing/clients";
export { type FaultOptions, RuleBroken, tryFaults } from "../testing/faults/try-faults";
