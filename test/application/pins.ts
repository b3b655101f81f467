/** Outputs for the stations of a plant, over the simulated twin of the native code. */
import { SimulatedOutputs } from "../../platform/simulated/outputs.ts";
import type { Wiring } from "../../platform/simulated/wiring.ts";
import type { Plant, Station } from "./plant.ts";

/** @returns a function that tells whether a pin of the station is on */
export function withPins(plant: Plant, station: Station): (pin: number) => boolean {
	const levels = new Map<number, number>();
	const wiring = { openForJob() {}, driveForJob: (pin: number, level: number) => void levels.set(pin, level) };
	const outputs = new SimulatedOutputs(wiring as unknown as Wiring, () => plant.nowMs);
	Object.assign(station, { outputs });
	return (pin) => {
		outputs.expire();
		return levels.get(pin) === 1;
	};
}
