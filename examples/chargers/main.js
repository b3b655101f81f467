// Each board is a charger for a car. All hang on three phases of 32 A, which they divide fairly among the cars.
import Cluster from "balsa";
import { delay, fairShare } from "balsa/recipes";
import Timer from "timer";

/** The current at which the clamps' reading is largest, and by how much they may read too high. */
const CLAMP_AMPERES = 40;
const TOLERANCE = 1;

export default function main() {
	const { Analog, Digital, PWM } = device.io;
	const plug = new Digital({ pin: 6, mode: Digital.InputPullUp });
	const clamp = new Analog({ pin: 1 });
	const pilot = new PWM({ pin: 5, hz: 1000, resolution: 10 });
	const cluster = new Cluster();
	const charger = {
		total: 32 - 3 * TOLERANCE,
		tolerance: TOLERANCE,
		// Each charger goes on with 6 A if the network fails, or if the house's meter is silent for a minute.
		limits: { L1: { safe: { 1: 6, 2: 6, 3: 6 } }, L2: { safe: { 1: 6, 2: 6 } }, L3: { safe: { 1: 6, 2: 6 } } },
		maxAgeMs: 60_000,
		uses: cluster.id === 3 ? ["L1"] : ["L1", "L2", "L3"],
		least: 6,
		// A car may draw 0.6 A for each percent of the pilot's duty cycle. A pilot that stays high offers nothing.
		onAmount: (amperes) => pilot.write(amperes === 0 ? 1023 : Math.floor((1024 * amperes) / 60)),
	};
	charger.onAmount(0);

	const isPlugged = delay(cluster, { onMs: 150, offMs: 150 });
	const isAwake = delay(cluster, { offMs: 2000 });
	let mine;
	let hadCar = false;
	Timer.repeat(() => {
		const hasCar = isPlugged(plug.read() === 0);
		if (hasCar && !hadCar) {
			mine = fairShare(cluster, "fuse", charger);
			// The contactor opens if the program hangs or the car does not follow, because the pilot would keep its level.
			mine.output(4, { restMs: 30_000 }).write(1);
		}
		if (!hasCar && hadCar) mine.close();
		hadCar = hasCar;
		const amperes = (CLAMP_AMPERES * clamp.read()) / 4095;
		mine?.confirm(amperes);
		// A car that sleeps keeps only what it needs to wake up.
		const most = isAwake(amperes > 2) ? 16 : 6;
		mine?.ask(most);
	}, 100);
}
