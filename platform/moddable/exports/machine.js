/** The module "balsa/machine" on an ESP32. That name is in no folder, so its imports cannot be relative. */
export * from "core/define-machine";
