/**
 * The hardware's random number generator. Its bits are truly random only while the radio runs, so Wi-Fi starts before a
 * node draws its seed, and sdkconfig.defaults keeps the radio on while it has no network.
 */
import type { Entropy } from "../../core/ports.ts";
import { random32 } from "./natives";

export class DeviceEntropy implements Entropy {
	random32(): number {
		return random32();
	}
}
