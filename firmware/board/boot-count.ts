/** Opens the settings of a chip, and counts its boot there. */
import { FIRMWARE_PHASE, PHASE_ON_TRIAL } from "../../core/ports.ts";
import { resetReason } from "../../platform/moddable/natives";
import { DeviceTextStore } from "../../platform/moddable/settings-store.ts";
import { NATIVE_FIRMWARE } from "../../platform/native/firmware.ts";
import { Crashes } from "./crashes.ts";

/** Call it once in a boot. */
export function countBoot(): Crashes {
	return new Crashes(new DeviceTextStore(), resetReason(), NATIVE_FIRMWARE.state(FIRMWARE_PHASE) === PHASE_ON_TRIAL);
}
