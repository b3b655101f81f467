/** The module "balsa/recipes" (docs/programs.md). A program takes memory for a recipe only when it uses that recipe. */

export { type LastKnown, type LastKnownOptions, lastKnown } from "./last-known";
export { type Item, type ItemChanges, Queue, type QueueOptions } from "./queue";
export { type ShareOptions, share } from "./share";
export { add, update } from "./values";
