/** Paths that the build reads and writes. An installed package writes nothing into its own folder. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { USER_CACHE, USER_DATA } from "./user-folders.mjs";

export const ROOT = packageAround(join(import.meta.dirname, ".."));
const PACKAGE = join(ROOT, "package.json");
/** The package has the command only as a bundle. */
export const IS_INSTALLED = !existsSync(join(ROOT, "host/cli/main.ts"));
/** A script that has bundled this module may lie outside any package. */
export const VERSION: string = (existsSync(PACKAGE) && JSON.parse(readFileSync(PACKAGE, "utf8")).version) || "unknown";

/** What can be made again. */
export const BUILD = IS_INSTALLED ? join(USER_CACHE, VERSION) : join(ROOT, "build");
/** What cannot be made again, and so is never in a cache. */
export const DATA = IS_INSTALLED ? USER_DATA : BUILD;

export const XS = join(BUILD, "vendor", "xs");
export const LWIP = join(BUILD, "vendor", "lwip");
export const MBEDTLS = join(BUILD, "vendor", "mbedtls");
export const QEMU = join(ROOT, "platform", "qemu");
export const NATIVE = join(ROOT, "platform", "native");

/** In an installed package, this module is also part of `balsa/testing`, which lies deeper than its source. */
function packageAround(folder: string): string {
	const parent = dirname(folder);
	return parent === folder || existsSync(join(folder, "package.json")) ? folder : packageAround(parent);
}
