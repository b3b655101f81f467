/** The types of the module "balsa/recipes" on a board, for the SDK's build and for tsconfig-application.json. */
export * from "../../../application/recipes/all.ts";
