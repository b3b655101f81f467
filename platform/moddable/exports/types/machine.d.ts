/** The types of the module "balsa/machine" on a board, for the SDK's build. */
export * from "../../../../core/define-machine.ts";
