/** The bundler gives these to a program that uses their names. */
import type { Timer } from "../timers.ts";
import wiring from "./wiring";

export { default as Date } from "./date.ts";
export { default as device } from "./provider.ts";
export { fromArrayBuffer as $fromArrayBuffer, fromString as $fromString } from "./text.ts";

const LOOKUP_MS = 20;
/** No socket is simulated, so each name gets this address, which RFC 5737 reserves for examples. */
const ADDRESS = "192.0.2.1";

function timers() {
	return wiring.platform.programTimers ?? wiring.platform.timers;
}

/** The SDK's `System`, as it behaves on an ESP32. */
export const System = {
	setTimeout: (callback: Timer["callback"], delayMs?: number) => timers().set(callback, delayMs),
	setInterval: (callback: Timer["callback"], delayMs: number) => timers().set(callback, delayMs, delayMs),
	clearTimeout: (timer: Timer) => timers().clear(timer),
	clearInterval: (timer: Timer) => timers().clear(timer),

	restart(): never {
		wiring.platform.restart?.();
		throw new Error("the program has called System.restart, and this is no board. Start it again");
	},

	deepSleep(): void {
		wiring.platform.onNote?.("System.deepSleep does nothing on an ESP32. A client board can call cluster.sleep");
	},

	/** @param callback gets no address if the name cannot be looked up */
	resolve(name: string, callback: (name: string, address?: string) => void): void {
		const { platform } = wiring;
		const lookUp = () => (platform.isOnline?.() === false ? undefined : ADDRESS);
		platform.timers.set(() => callback(name, /^\d+(\.\d+){3}$/.test(name) ? name : lookUp()), LOOKUP_MS);
	},
};
