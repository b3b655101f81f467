/** The module "balsa/recipes" on Node.js (docs/programs.md). */
export * from "../../core/application/recipes/all";
