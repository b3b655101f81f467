/** `balsa/testing`: an application on simulated boards, in simulated time (docs/application.md). */
export type { Board } from "../scripts/testing/board";
export { Boards, type BoardsOptions, type Rule } from "../scripts/testing/boards";
export { type FaultOptions, RuleBroken, tryFaults } from "../scripts/testing/faults";
