// The boards run a greenhouse: the fan follows the temperature, and dry soil gets water in the morning.
import Cluster from "balsa";
import { alarm, delay, type LocalTime, settings, timeOfDay } from "balsa/recipes";
import Timer from "timer";

/** London, with its summer time. */
const ZONE = "GMT0BST,M3.5.0/1,M10.5.0";
const WATERING_HOUR = 6;
const WATERING_MINUTES = 10;
/** The probe's reading rises as the soil dries. */
const DRY = 2500;
/** A broken or shorted wire gives a reading outside this range. */
const PROBE_MIN = 100;
const PROBE_MAX = 4000;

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
	const set = settings(cluster, { "greenhouse/celsius": { type: "number", min: 5, max: 40, default: 25 } });
	const cooling = cluster.lead("greenhouse", { onStart: cool, onStop: cool });
	const watering = cluster.lead("watering");
	const isBlind = delay(cluster, { onMs: 5000 });
	const isProbeBroken = delay(cluster, { onMs: 5000, offMs: 5000 });
	const isDry = delay(cluster, { onMs: 10_000, offMs: 60_000 });
	let fanShare = 0;

	/** @returns 0 at the set temperature, 1 at ten degrees above it or with a wrong setting, and NaN without a reading */
	function readShare(): number {
		try {
			// A TMP102 has the temperature in register 0, in steps of 1/256 degree.
			const celsius = ((thermometer.readUint16(0, true) << 16) >> 16) / 256;
			const wanted = set.get("greenhouse/celsius");
			return wanted === undefined ? 1 : Math.max(0, Math.min((celsius - wanted) / 10, 1));
		} catch {
			return Number.NaN;
		}
	}

	function cool(): void {
		const share = readShare();
		const hasNoSensor = isBlind(Number.isNaN(share));
		// Too much air does less harm than too little, so a dead sensor raises an alarm, and sets no fault that stops the fan.
		alarm(cluster, "thermometer", hasNoSensor ? "does not answer" : undefined);
		if (hasNoSensor) fanShare = 1;
		else if (!Number.isNaN(share)) fanShare = share;
		fan.write(cooling.isRunning ? Math.round(255 * fanShare) : 0);
	}

	function needsWater(): boolean {
		const reading = soil.read();
		watering.setFault(
			isProbeBroken(reading < PROBE_MIN || reading > PROBE_MAX) ? "the soil probe is broken" : undefined,
		);
		return isDry(reading > DRY) && isWateringTime(clock.now());
	}

	Timer.repeat(cool, 1000);
	// The valve closes even if the program hangs. The fan's PWM would keep its level, which does no harm.
	watering.output(4).follow(needsWater);
}
