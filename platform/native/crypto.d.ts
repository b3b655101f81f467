/** Natives of the port `Cipher` (core/ports.ts has the documentation), in C over mbed TLS. None allocates on the XS heap. */
import type { Cipher } from "../../core/ports.ts";

export const seal: Cipher["seal"];
export const open: Cipher["open"];
export const authenticate: Cipher["authenticate"];
export const derive: Cipher["derive"];
export const equals: Cipher["equals"];
