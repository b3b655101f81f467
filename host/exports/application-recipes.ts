/**
 * Counters, work queues, shared budgets and offline settings for a program that has a `Cluster`. docs/recipes.md is
 * the guide. In the examples, `cluster` is the program's `Cluster`.
 */
export * from "../../application/recipes/all.ts";
