// Each board is a charger for a car. All hang on one fuse of 32 A, which they divide fairly among the cars.
import Cluster from "balsa";
import { fairShare } from "balsa/recipes";
import Timer from "timer";

const FUSE = Object.freeze({
	total: 32,
	least: 6,
	most: 16,
	// These three boards go on with 6 A each if the network fails.
	safe: Object.freeze({ 1: 6, 2: 6, 3: 6 }),
});
/** The current at which the clamp's reading is largest. */
const CLAMP_AMPERES = 40;

export default function main() {
	const { Analog, Digital, PWM } = device.io;
	const plug = new Digital({ pin: 0, mode: Digital.InputPullUp });
	const clamp = new Analog({ pin: 1 });
	const pilot = new PWM({ pin: 5, hz: 1000, resolution: 10 });
	const cluster = new Cluster();

	/** A car may draw 0.6 A for each percent of the pilot's duty cycle. A pilot that stays high offers nothing. */
	const onAmount = (amperes) => pilot.write(amperes === 0 ? 1023 : Math.floor((1024 * amperes) / 60));

	let mine;
	let hadCar = false;
	Timer.repeat(() => {
		const hasCar = plug.read() === 0;
		if (hasCar && !hadCar) {
			mine = fairShare(cluster, "fuse", { ...FUSE, onAmount });
			// The contactor opens if the program hangs or the car does not follow, because the pilot would keep its level.
			mine.output(4).write(1);
		}
		if (!hasCar && hadCar) mine.close();
		hadCar = hasCar;
		mine?.confirm(Math.round((CLAMP_AMPERES * clamp.read()) / 4095));
	}, 100);
}
