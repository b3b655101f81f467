/** A plant whose stations are chargers that share the budget "fuse". */
import { type FairShare, type FairShareOptions, fairShare } from "../../application/recipes/all.ts";
import { withPins } from "./pins.ts";
import { Plant, type Station } from "./plant.ts";

export const SAFE = { 1: 6, 2: 6, 3: 6 };
/** After this time, a load is no longer rising. */
export const RISEN_MS = 6000;

export async function site(common: Partial<FairShareOptions> = {}, count = 3) {
	const plant = new Plant(count);
	const [leader, second, third] = await plant.elect();
	const cars: { mine: FairShare; confirms: boolean; reads(): number }[] = [];
	function plug(station: Station, options: Partial<FairShareOptions> = {}) {
		const isOn = withPins(plant, station);
		const told: number[] = [];
		const onAmount = (amount: number) => told.push(amount);
		// The tests set their totals by hand.
		const usual = { total: 32, least: 6, maxAgeMs: Infinity, onAmount };
		const mine = fairShare(station.cluster, "fuse", { ...usual, ...common, ...options });
		mine.output(4).write(1);
		const car = { mine, told, confirms: true, reads: () => mine.amount, isOn: () => isOn(4) };
		cars.push(car);
		return car;
	}
	plant.onStep = () => {
		for (const { confirms, mine, reads } of cars) if (confirms) mine.confirm(reads());
	};
	const amounts = () => cars.map(({ mine }) => mine.amount).join();
	const reach = (expected: string, withinMs = 10_000) => plant.until(() => amounts() === expected, withinMs);
	const setTotal = (value: string, limit = "") =>
		plant.wait(leader.cluster.put(limit ? `fuse/total/${limit}` : "fuse/total", value));
	return { plant, leader, second, third, plug, amounts, reach, setTotal };
}
