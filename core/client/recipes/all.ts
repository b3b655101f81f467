/** The recipes of `balsa/client` and `balsa/core`: docs/client.md. */
export { Barrier } from "./barrier.ts";
export { CachedValue } from "./cached-value.ts";
export { RecipeFailure } from "./driver.ts";
export { Election } from "./election.ts";
export type { LineOptions, Ownership, Place } from "./line.ts";
export { Lock } from "./lock.ts";
export type { WaitOptions } from "./wait.ts";
