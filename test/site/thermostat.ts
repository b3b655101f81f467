/** The boiler's program, as people write it against the manual's advice: it has no option, and catches nothing. */
import type Timer from "timer";
import type { Cluster } from "../../application/cluster.ts";
import { BAD_MODE, type Habits, HIGH, LOW, MODE, PURGE_MS } from "./boiler.ts";
import { PINS, type World } from "./world.ts";

interface Kit {
	readonly cluster: Cluster;
	readonly Timer: typeof Timer;
}

/** Writes a line of a log. In a store that is meant to be full, it takes any room that it can get. */
export function log({ cluster }: Kit, world: World): Promise<unknown> {
	world.noteWork();
	return cluster.put(world.plan.freeKeys === undefined ? "filler" : `filler ${cluster.id} ${world.nowMs}`, "");
}

/** A fan clears the chamber at each start of the job. @returns what sets the burner, which waits for that */
function purged({ cluster, Timer }: Kit, seconds: number): (isOn: boolean) => void {
	let [isWanted, stops, isPurging] = [false, 0, true];
	const onStart = async () => {
		const stopsBefore = stops;
		fan.write(1);
		await new Promise((resolve) => Timer.set(resolve, PURGE_MS));
		if (stops > stopsBefore) return;
		isPurging = false;
		fan.write(0);
		burner.write(isWanted);
	};
	const onStop = () => {
		stops++;
		isPurging = true;
	};
	const job = cluster.lead("boiler", { seconds, onStart, onStop });
	const [burner, fan] = [job.output(PINS.boiler), job.output(PINS.fan)];
	return (isOn) => {
		isWanted = isOn;
		if (!isPurging) burner.write(isOn);
	};
}

/** @returns what sets the burner, unless that follows a function */
function driver(kit: Kit, { periodMs, writes }: Habits, seconds: number, wantsHeat: () => boolean) {
	if (writes === "after a purge") return purged(kit, seconds);
	const burner = kit.cluster.lead("boiler", { seconds }).output(PINS.boiler);
	if (writes === "with follow") return void burner.follow(wantsHeat, periodMs);
	return (isOn: boolean) => burner.write(writes === "in each round" ? isOn : Number(isOn));
}

export function thermostat(kit: Kit, world: World, id: number): undefined {
	const { cluster, Timer } = kit;
	const { boiler, health, plan } = world;
	if (!plan.boiler) return;
	const { periodMs } = plan.boiler;
	const isOld = plan.old?.includes(id);
	// The last release lacks the rules on which the other habits rely.
	const habits: Habits = isOld ? { periodMs, writes: "in each round" } : plan.boiler;
	let mode: string | undefined;
	let isCool = false;
	const wantsHeat = () => {
		isCool = boiler.celsius < (isCool ? HIGH : LOW);
		return (habits.keepsMode ? mode : cluster.get(MODE)) !== "off" && isCool;
	};
	const noteEnd = (error: { code: string }) => {
		world.note(`board ${id}: ${error.code} ends the boiler's loop`);
		boiler.ended.add(id);
		if (boiler.logging.has(id)) boiler.untold.add(id);
		if (error.code === "NO_SPACE") health.noteCrash(id);
		throw error;
	};
	const drive = driver(kit, habits, plan.pump.seconds, wantsHeat);
	const logsChanges = habits.awaits && plan.freeKeys === undefined;
	const control = async () => {
		for (let wasOn = false; ; await new Promise((resolve) => Timer.set(resolve, periodMs))) {
			health.strike(id, "loop", Timer);
			const isOn = wantsHeat();
			const hasChanged = isOn !== wasOn;
			wasOn = isOn;
			if (hasChanged || habits.writes === "in each round") drive?.(isOn);
			const logs = boiler.logging.has(id) || (logsChanges && hasChanged && world.isLively);
			if (logs && !isOld) await log(kit, world).catch(noteEnd);
		}
	};
	boiler.ended.delete(id);
	cluster.watch(MODE, (_, value) => {
		if (value === BAD_MODE) health.crash(id, "watch");
		health.strike(id, "watch", Timer);
		mode = value;
	});
	void control();
}
