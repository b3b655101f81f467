/** `balsa/testing`: an application on simulated boards, in simulated time (docs/application.md). */
export type { Board } from "../testing/board";
export { Boards, type BoardsOptions, type Rule } from "../testing/boards";
export { type FaultOptions, RuleBroken, tryFaults } from "../testing/faults";
