/** The recipes of `balsa/client` and `balsa/core`: docs/client.md. */
export { Barrier } from "../../core/client/recipes/barrier.ts";
export { CachedValue } from "../../core/client/recipes/cached-value.ts";
export { RecipeFailure } from "../../core/client/recipes/driver.ts";
export { Election } from "../../core/client/recipes/election.ts";
export type { LineOptions, Ownership, Place } from "../../core/client/recipes/line.ts";
export { Lock } from "../../core/client/recipes/lock.ts";
export type { WaitOptions } from "../../core/client/recipes/wait.ts";
