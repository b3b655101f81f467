/** Paths that the build reads and writes. */
import { join } from "node:path";

export const ROOT = join(import.meta.dirname, "../../..");
export const BUILD = join(ROOT, "build");
export const XS = join(BUILD, "vendor", "xs");
export const LWIP = join(BUILD, "vendor", "lwip");
export const MBEDTLS = join(BUILD, "vendor", "mbedtls");
export const QEMU = join(ROOT, "platform", "qemu");
export const NATIVE = join(ROOT, "platform", "native");
