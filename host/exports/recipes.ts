/** The recipes of `balsa/client` and `balsa/core`: docs/client.md. */
export { Barrier } from "../../core/client/recipes/barrier";
export { CachedValue } from "../../core/client/recipes/cached-value";
export { RecipeFailure } from "../../core/client/recipes/driver";
export { Election } from "../../core/client/recipes/election";
export type { LineOptions, Ownership, Place } from "../../core/client/recipes/line";
export { Lock } from "../../core/client/recipes/lock";
export type { WaitOptions } from "../../core/client/recipes/wait";
