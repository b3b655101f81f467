/** The module "balsa" of the chip's manifest. host/build/application-firmware.ts chooses it by the profile. */
export { default } from "balsa";
