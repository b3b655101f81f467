/** The module "balsa/recipes" on an ESP32. That name is in no folder, so its import cannot be relative. */
export * from "core/application/recipes/all";
