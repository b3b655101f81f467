// One board of the cluster runs the greenhouse: the fan follows the temperature, and dry soil gets water in the morning.
import Cluster from "balsa";
import { type LocalTime, timeOfDay } from "balsa/recipes";
import Timer from "timer";

/** London, with its summer time. */
const ZONE = "GMT0BST,M3.5.0/1,M10.5.0";
const WATERING_HOUR = 6;
const WATERING_MINUTES = 10;
/** The probe's reading rises as the soil dries. */
const DRY = 2500;

/** @param now undefined until a time server or another board has told the time */
function isWateringTime(now: LocalTime | undefined): boolean {
	return now?.hour === WATERING_HOUR && now.minute < WATERING_MINUTES;
}

export default function main(): void {
	const { Analog, PWM, SMBus } = device.io;
	const thermometer = new SMBus({ data: 6, clock: 7, address: 0x48, hz: 100_000 });
	const soil = new Analog({ pin: 0 });
	const fan = new PWM({ pin: 5, hz: 25_000, resolution: 8 });
	const cluster = new Cluster();
	const clock = timeOfDay(cluster, { zone: ZONE });
	let isMine = false;
	const job = cluster.lead("greenhouse", { onStart: () => drive(true), onStop: () => drive(false) });
	// The valve closes even if the program hangs. The fan's PWM would keep its level, which does no harm.
	const valve = job.output(4);

	/** @returns 0 at the temperature of the key greenhouse/celsius, and 1 at ten degrees above it */
	function fanShare(): number {
		try {
			// A TMP102 has the temperature in register 0, in steps of 1/256 degree.
			const celsius = ((thermometer.readUint16(0, true) << 16) >> 16) / 256;
			const wanted = Number(cluster.get("greenhouse/celsius") ?? 25);
			return Math.max(0, Math.min((celsius - wanted) / 10, 1));
		} catch {
			// Without the sensor, too much air does less harm than too little.
			return 1;
		}
	}

	function drive(holdsJob: boolean): void {
		isMine = holdsJob;
		fan.write(isMine ? Math.round(255 * fanShare()) : 0);
		valve.write(isWateringTime(clock.now()) && soil.read() > DRY);
	}

	Timer.repeat(() => drive(isMine), 1000);
}
