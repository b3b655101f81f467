/**
 * Describes a state machine of your own, which takes the place of the key-value store. docs/state-machine.md is the guide.
 * The same import works on a chip, on emulated boards, in tests and on Node.js.
 */
export * from "../../core/define-machine.ts";
