/** The program of each board: the features that the plan has drawn, as the manual advises to use them. */
import assert from "node:assert/strict";
import type Timer from "timer";
import type { Cluster } from "../../application/cluster.ts";
import type * as Recipes from "../../application/recipes/all.ts";
import { FUSE_AMPERES, type Garage } from "./garage.ts";
import { plantedError } from "./health.ts";
import { housekeeping } from "./housekeeping.ts";
import { LEAK, TOO_HOT } from "./mixer.ts";
import { ALARM_TEXT } from "./sensor.ts";
import { log, thermostat } from "./thermostat.ts";
import { HEATERS_AMPERES, heaterAmperes, NOTICE_MS, OLD_BOARD, PINS, SETTING, UNWIRED, type World } from "./world.ts";

export type Kit = typeof Recipes & {
	readonly cluster: Cluster;
	readonly Timer: typeof Timer;
	sendAlerts(cluster: Cluster, options?: object): unknown;
	servePage(cluster: Cluster, name: string, entities: object): unknown;
};
/** Begins a feature on one board. @returns what the program does for it in each tick */
type Feature = (kit: Kit, world: World, id: number) => (() => void) | undefined;

const TICK_MS = 250;
const DOSE_MS = 2000;
const METER_MS = 10_000;
const LOG_MS = 4000;
const [BUTTON, TARIFF] = ["flush", "tariff"];

function entitiesOf({ plan }: World): object {
	return {
		[SETTING]: { type: "number", name: "Speed", min: 0, max: 9, default: 1, job: "pump" },
		...(plan.hasButton && { [BUTTON]: { type: "button" } }),
		...(plan.night && { [TARIFF]: { type: "number", min: 0, max: 999 } }),
		...(plan.hasRecords && { "pump/record": { type: "output" } }),
	};
}

function ignore(): void {}

/** The callbacks of a job, in which a fault can strike. */
function callbacks({ Timer }: Kit, { health }: World, id: number) {
	return { onStart: () => health.strike(id, "onStart", Timer), onStop: () => health.strike(id, "onStop", Timer) };
}

/** @returns what says in each tick whether the sensor is dead; undefined if the program watches nothing */
function watchSensor({ cluster, delay }: Kit, { defects, plan }: World): (() => string | undefined) | undefined {
	const isBlind = plan.watchdogMs && delay(cluster, { onMs: NOTICE_MS, offMs: 5000 });
	return isBlind ? () => (isBlind(defects.of(cluster.id) === "dead sensor") ? "no reading" : undefined) : undefined;
}

/** @returns what says in each tick whether the load has failed to start. That fault stays until the owner resets it */
function watchLoad({ cluster, delay }: Kit, { defects }: World, name: string) {
	const { id } = cluster;
	const hasFailed = delay(cluster, { onMs: NOTICE_MS });
	const latched = name === "pump" ? defects.latched : new Set<number>();
	latched.delete(id);
	return (isOn: boolean) => {
		if (hasFailed(isOn && defects.of(id) === "stuck load")) latched.add(id);
		if (defects.of(id) !== "stuck load") latched.delete(id);
		return latched.has(id) ? "it does not start" : undefined;
	};
}

/** A job whose output follows the need for water. */
function pumping(kit: Kit, world: World, name: "pump" | "sump", restMs: number, options: object) {
	const { cluster, outputRecord } = kit;
	const { defects, plan } = world;
	const sensorFault = watchSensor(kit, world);
	const loadFault = sensorFault && watchLoad(kit, world, name);
	const record = world.plan.hasRecords && outputRecord(cluster, `${name}/record`);
	const rest = {
		...(restMs > 0 && { restMs }),
		...(record && { record }),
		...(sensorFault && { watchdogMs: plan.watchdogMs as number }),
	};
	let job = cluster.lead(name, options);
	let output = job.output(PINS[name], rest);
	return () => {
		if (record)
			world.hours[name].shown.set(cluster.id, { state: record.state, hours: record.hours, starts: record.starts });
		if (!defects.hasLoop(cluster.id)) return job;
		if (sensorFault && loadFault) job.setFault(sensorFault() ?? loadFault(output.isOn));
		// After a block, this comes before Balsa has had a turn.
		if (restMs === 0 && world.plan.isRestless) output.write(0);
		output.write(world.needsWater && defects.of(cluster.id) !== "dead sensor");
		if (!world.hasWhim(10)) return job;
		job.close();
		job = cluster.lead(name, options);
		output = job.output(PINS[name], rest);
		return job;
	};
}

const pumpWithAlarms: Feature = (kit, world, id) => {
	const { alarms, pump } = world.plan;
	const drive = pumping(kit, world, "pump", pump.restMs, { seconds: pump.seconds, ...callbacks(kit, world, id) });
	const sensors = world.sensors.filter(({ board = id }) => board === id);
	const warmMs = world.health.restarts.has(id) ? world.nowMs + (alarms?.site?.warmUpMs ?? 0) : 0;
	return () => {
		const judgesRooms = drive().token > 0 || !alarms?.areOfHolder;
		for (const sensor of sensors) {
			const text = sensor.isBad ? ALARM_TEXT : undefined;
			const { isSiteWide } = sensor;
			const isSure = !sensor.isBad || world.nowMs >= warmMs;
			const knows = isSure && (sensor.board || judgesRooms);
			if (isSiteWide) kit.alarm(kit.cluster, sensor.name, knows ? text : null, { site: true });
			else if (isSure) kit.alarm(kit.cluster, sensor.name, knows ? text : undefined);
			if (isSiteWide && alarms?.areOfHolder && judgesRooms) sensor.holder = id;
			if (knows) sensor.read(id, world);
		}
	};
};

const sump: Feature = (kit, world) => {
	const { sump } = world.plan;
	return sump && pumping(kit, world, "sump", sump.restMs, { allowManyHoldersAfterMs: sump.afterMs });
};

function sharing(kit: Kit, world: World, name: "heater" | "charger", options: Parameters<Kit["share"]>[2]) {
	let mine: ReturnType<Kit["share"]> | undefined;
	const sensorFault = watchSensor(kit, world);
	return () => {
		if (sensorFault) mine?.setFault(sensorFault());
		if (mine && !world.hasWhim(25)) return;
		mine?.close();
		const asked = (mine = kit.share(kit.cluster, name, options));
		asked.output(PINS[name], { activeLow: name === "heater" }).write(1);
	};
}

const heater: Feature = (kit, world, id) => {
	const { hasHeaters, pump, seed } = world.plan;
	const options = { total: HEATERS_AMPERES, amount: heaterAmperes(seed, id), seconds: pump.seconds };
	return hasHeaters ? sharing(kit, world, "heater", { ...options, ...callbacks(kit, world, id) }) : undefined;
};

function furtherOptions({ plan }: World, { cars, phases, plan: { meter, tolerance } }: Garage, id: number): object {
	const limits = Object.fromEntries(phases.map(({ name, safe }) => [name, { safe }]));
	return {
		...(phases.length > 1 && { limits, uses: cars[id - 1].plan.uses }),
		...(tolerance !== undefined && { tolerance }),
		...(meter && plan.causes.includes("dead meter") && { maxAgeMs: 3 * METER_MS }),
	};
}

const charger: Feature = (kit, world, id) => {
	if (!world.garage) return undefined;
	const { fixed, safe } = world.garage.plan;
	const car = world.garage.cars[id - 1];
	if (fixed.includes(id)) {
		const amount = 2 * car.plan.least - 4;
		car.setPilot(amount, -Infinity);
		return sharing(kit, world, "charger", { total: FUSE_AMPERES, amount });
	}
	let mine: Recipes.FairShare | undefined;
	let most = 0;
	const further = furtherOptions(world, world.garage, id);
	const sensorFault = watchSensor(kit, world);
	const ask = () => {
		const onAmount = (amperes: number) => {
			if (world.hasWhim(10)) throw plantedError();
			if (mine === asked) car.setPilot(amperes, world.nowMs);
		};
		const options = { total: FUSE_AMPERES, least: car.plan.least, most: car.wanted, safe, onAmount, ...further };
		const asked: Recipes.FairShare = (mine = kit.fairShare(kit.cluster, "charger", options));
		asked.output(PINS.charger).write(1);
	};
	return () => {
		if (car.wanted > 0 && most === 0) ask();
		else if (car.wanted === 0 && most > 0) mine?.close();
		else if (car.wanted !== most) mine?.ask(car.wanted);
		most = car.wanted;
		const fault = sensorFault?.();
		if (sensorFault && most > 0) mine?.setFault(fault);
		if (car.hasClamp) mine?.confirm(car.clampAmperes);
	};
};

const meter: Feature = ({ cluster }, world, id) => {
	const { garage } = world;
	if (garage?.plan.meter?.board !== id) return undefined;
	const options = garage.plan.meter.expires ? { ttlSeconds: 30 } : {};
	const dueMs = garage.phases.map(() => 0);
	const written = garage.phases.map(() => -1);
	return () => {
		for (const [at, phase] of garage.phases.entries()) {
			if (phase.isMeterDead || dueMs[at] === Infinity || (world.nowMs < dueMs[at] && written[at] === phase.room))
				continue;
			[dueMs[at], written[at]] = [Infinity, phase.room];
			const confirm = phase.announce(phase.room);
			world.noteWork();
			void cluster
				.put(garage.phases.length > 1 ? `charger/total/${phase.name}` : "charger/total", String(phase.room), options)
				.then(() => confirm(world.nowMs), ignore)
				.then(() => (dueMs[at] = world.nowMs + METER_MS));
		}
	};
};

const doser: Feature = ({ cluster, Queue, Timer }, world, id) => {
	const { queue: options } = world.plan;
	if (!options) return undefined;
	const queue = new Queue(cluster, "doses");
	queue.work(async (item) => {
		const order = world.orders[Number(item.value)];
		order.doses++;
		world.noteWork();
		await new Promise((resolve) => Timer.set(resolve, DOSE_MS));
		if (order.jams) throw plantedError();
		order.doneMs = world.nowMs;
	}, options);
	return () => {
		const order = world.orders.at(-1);
		if (order?.board !== id || order.isSeen) return;
		order.isSeen = true;
		queue.push(String(world.orders.length - 1)).then(() => (order.isAccepted = true), ignore);
	};
};

/** Stands for an automation of the house, which writes a control through any board that works. */
const automation: Feature = ({ cluster }, world, id) => {
	const seconds = world.plan.night?.automationSeconds;
	if (!seconds) return undefined;
	let last = 0;
	return () => {
		const period = Math.floor(world.nowMs / 1000 / seconds);
		if (period === last) return;
		last = period;
		if (!world.isLively || world.health.working[0]?.id !== id) return;
		world.noteWork();
		cluster.put(TARIFF, String(period)).catch(ignore);
	};
};

/** Each board writes the time. The program itself judges what it reads, because no person can see that. */
const readings: Feature = ({ ageOf, cluster }, world, id) => {
	if (!world.plan.hasReadings) return undefined;
	const { health, readings: log } = world;
	// The program starts some time after the boot. The world's time is up to 100 ms old.
	const uptimeMs = (cluster.constructor as typeof Cluster).runtimeOf(cluster, "the site").nowMs;
	const beforeBoot = log.finishedBefore(world.nowMs - uptimeMs - 100);
	const checkValue = (key: string, value = "0") =>
		assert.ok(
			Number(value) >= (beforeBoot.get(key) ?? 0),
			`board ${id} sees a value of ${key} that was replaced before its boot`,
		);
	cluster.watch("reading/", checkValue);
	cluster.ready().then(() => {
		for (const key of beforeBoot.keys()) checkValue(key, cluster.get(key));
		for (const [key, value] of cluster.list("reading/")) checkValue(key, value);
	}, ignore);
	return () => {
		log.checkAge(cluster.get("reading/1"), ageOf(cluster, "reading/1"), world.nowMs);
		if (!world.isLively || !world.dice.chance(80)) return;
		const [key, startMs] = [`reading/${id}`, world.nowMs];
		const mustSucceed = () => health.isSpared(id, startMs);
		world.noteWork();
		if (id === 1) log.begin(String(startMs));
		cluster.put(key, String(startMs)).then(
			() => log.finish(key, startMs, world.nowMs),
			(error) =>
				assert.ok(
					!mustSucceed() || error.code === "NO_SPACE",
					`a write of the healthy board ${id} fails with ${error.code}`,
				),
		);
	};
};

/** Nobody catches the errors of these writes. */
const logger: Feature = (kit, world) => {
	if (world.plan.boiler || world.plan.mixer) kit.Timer.repeat(() => void (world.isLively && log(kit, world)), LOG_MS);
	return undefined;
};

/** Only the fault remembers a leak. */
const mixing: Feature = ({ cluster }, world, id) => {
	const { mixer, plan } = world;
	if (!plan.mixer) return undefined;
	const { namesCauses } = plan.mixer;
	const job = cluster.lead("mixer", { seconds: plan.pump.seconds });
	job.output(PINS.mixer).write(1);
	return () => {
		const [heat, pulse] = [mixer.hot.has(id) ? TOO_HOT : undefined, mixer.pulses.get(id)];
		if (namesCauses) job.setFault(heat, "heat");
		else if (job.fault !== LEAK) job.setFault(heat);
		if (!pulse) return;
		const leak = pulse === "leak" ? LEAK : undefined;
		if (namesCauses) job.setFault(leak, "seal");
		else job.setFault(leak);
		mixer.noteSeen(id, world.nowMs);
	};
};

/** A board that is being replaced has lost its sensors and machines, but for a load that follows at once. */
function leftOver({ alarm, cluster, fairShare, Timer }: Kit, world: World): void {
	const { garage } = world;
	Timer.repeat(() => world.replaced && alarm(cluster, UNWIRED, `reads ${world.nowMs}`), TICK_MS);
	if (!garage) return;
	const { least } = garage.cars[cluster.id - 1].plan;
	const onAmount = (amperes: number) => (world.leftOverAmperes = amperes);
	const options = { total: FUSE_AMPERES, least, most: 16, safe: garage.plan.safe, onAmount };
	const mine = fairShare(cluster, "charger", { ...options, ...furtherOptions(world, garage, cluster.id) });
	mine.output(PINS.charger).write(1);
	Timer.repeat(() => mine.confirm(mine.amount), TICK_MS);
}

const FEATURES = [
	pumpWithAlarms,
	sump,
	heater,
	charger,
	meter,
	doser,
	readings,
	automation,
	logger,
	thermostat,
	mixing,
	housekeeping,
];

export function main(kit: Kit, world: World, id: number): void {
	const { cluster, Timer } = kit;
	const { health, plan } = world;
	if (plan.hasAlerts)
		kit.sendAlerts(cluster, plan.remindMinutes ? { site: "Farm", remindMinutes: plan.remindMinutes } : {});
	if (plan.hasPage) kit.servePage(cluster, "site", entitiesOf(world));
	if (plan.events) kit.keepEvents(cluster);
	if (plan.events?.hasClock) kit.timeOfDay(cluster);
	if (plan.hasContact) kit.faultContact(cluster, PINS.contact);
	if (id === OLD_BOARD) return leftOver(kit, world);
	health.noteStart(id);
	world.displays.delete(id);
	const ticks = FEATURES.map((begin) => begin(kit, world, id));
	if (plan.hasButton) kit.onPress(cluster, BUTTON, () => world.act());
	cluster.watch(SETTING, (_, value) => world.displays.set(id, value));
	Timer.repeat(() => {
		health.strike(id, "timer", Timer);
		if (plan.dividesBySetting && world.displays.get(id) === "0") health.crash(id);
		for (const tick of ticks) tick?.();
	}, TICK_MS);
}
