/** The port `Firmware` on boards. */
import type { Firmware } from "../../core/ports.ts";
import { append, begin, confirm, install, restart, revert, state } from "./update";

export const NATIVE_FIRMWARE: Firmware = Object.freeze({ append, begin, confirm, install, restart, revert, state });
