/**
 * Random numbers for a board whose program brings its own network. Without a running radio, an ESP32 promises only
 * pseudo-random numbers. So each boot adds another offset, and nonces differ even if the hardware repeats its sequence.
 */
import type { Entropy } from "../../core/ports.ts";
import { random32 } from "../../platform/moddable/natives";
import type { Supervisor } from "./supervisor.ts";

/** A setting: how many boots have needed an offset. */
const BOOTS = "boots";
/** It is odd, so an offset returns only after 2^32 boots. Its bits are those of the golden ratio, which spreads them. */
const STRIDE = 0x9e3779b9;

/** Counts this boot. */
export function entropyOfBoot(supervisor: Supervisor): Entropy {
	const boots = Number(supervisor.store.read(BOOTS));
	supervisor.noteIfPossible(String(boots + 1), BOOTS);
	return { random32: () => (random32() + Math.imul(boots, STRIDE)) >>> 0 };
}
