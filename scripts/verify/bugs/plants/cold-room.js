// Each board has a thermometer, and is wired to the compressor and to the heater that defrosts the evaporator at 02:00.
import Cluster from "balsa";
import { ageOf, timeOfDay } from "balsa/recipes";
import mistake from "mistake";
import Timer from "timer";

const MISSES_MAX = 3;
const PUBLISH_MS = 120_000;
const cluster = new Cluster();
const clock = timeOfDay(cluster, { zone: "UTC0" });
const thermometer = new device.io.SMBus({ data: 6, clock: 7, address: 0x48, hz: 100_000 });
let [job, compressor, heater, celsius] = [];
let misses = MISSES_MAX;
let isWarm = false;

function read() {
	try {
		celsius = thermometer.readUint8(0) / 10;
		misses = 0;
	} catch {
		misses++;
	}
}

function mayControl() {
	if (mistake.is("asks for the job only on board 1, as it did during commissioning") && cluster.id !== 1) return false;
	return misses < MISSES_MAX || (mistake.is("keeps the job when its thermometer is silent") && job !== undefined);
}

function hasTwoReadings() {
	return [1, 2, 3].filter((id) => ageOf(cluster, `celsius/${id}`) < 3 * PUBLISH_MS).length >= 2;
}

function control() {
	const now = clock.now();
	const isDefrosting = now?.hour === 2 && now.minute < 10;
	isWarm = misses < MISSES_MAX && celsius > (isWarm ? 2 : 4);
	const isBlocked =
		(isDefrosting && !mistake.is("begins its nightly defrost without stopping the compressor")) ||
		(mistake.is("cools only while two boards publish a temperature") && !hasTwoReadings());
	if (!isDefrosting) heater.write(0);
	compressor.write(isWarm && !isBlocked);
	heater.write(isDefrosting);
}

hasTwoReadings();
Timer.repeat(() => {
	read();
	if (job && !mayControl()) job = void job.close();
	else if (!job && mayControl()) {
		job = cluster.lead("cold");
		[compressor, heater] = [job.output(4, { restMs: 30_000 }), job.output(5)];
	}
	if (job) control();
}, 2000);
Timer.repeat(() => misses === 0 && cluster.put(`celsius/${cluster.id}`, `${celsius}`).catch(() => {}), PUBLISH_MS);
