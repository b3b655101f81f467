/** The port `Cipher` on boards: mbed TLS. */
import type { Cipher } from "../../core/ports.ts";
import { authenticate, derive, equals, open, seal } from "./crypto";

export const NATIVE_CIPHER: Cipher = Object.freeze({ authenticate, derive, equals, open, seal });
