/** The module "balsa/page" on an ESP32. That name is in no folder, so its import cannot be relative. */
export { servePage } from "firmware/application/page";
