/** The types of the module "balsa/core" on a board, for the SDK's build. */
export * from "../../../../core/exports/core.ts";
