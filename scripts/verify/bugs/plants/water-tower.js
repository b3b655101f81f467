// Each board has a pump, and a level sensor that gives 0.4 V for an empty tank and 2 V for a full one.
import Cluster from "balsa";
import { ageOf } from "balsa/recipes";
import mistake from "mistake";
import Timer from "timer";

const hasDutyBoard = mistake.is("lets the standby pump only if the duty board has been silent for a minute");
const trustsKey = mistake.is("trusts the key in which a dead board says that it is filling");
const cluster = new Cluster();
const sensor = new device.io.Analog({ pin: 1 });
const nothing = () => {};
let [job, pump] = [];
let isLow = false;

function readPercent() {
	const percent = ((2.45 * sensor.read()) / 4095 - 0.4) / 0.016;
	if (percent < -10) return mistake.is("takes the 0 V of a broken wire for an empty tank") ? 0 : undefined;
	return percent > 110 ? undefined : percent;
}

function isOthersTurn() {
	if (hasDutyBoard) return cluster.id !== 1 && ageOf(cluster, "duty") < 60_000;
	return trustsKey && (cluster.get("filling") ?? `${cluster.id}`) !== `${cluster.id}`;
}

function announce() {
	const isAnnounced = cluster.get("filling") === `${cluster.id}`;
	if (isLow && job?.token && !isAnnounced) cluster.put("filling", `${cluster.id}`).catch(nothing);
	if (!isLow && isAnnounced) cluster.delete("filling").catch(nothing);
}

if (hasDutyBoard && cluster.id === 1) Timer.set(() => cluster.put("duty", "alive").catch(nothing), 0, 45_000);
Timer.repeat(() => {
	const percent = readPercent();
	const mayPump = percent !== undefined && !isOthersTurn();
	isLow = percent < (isLow ? 80 : 60);
	if (job && !mayPump) job = void job.close();
	else if (!job && mayPump) {
		const isLone = !mistake.is("needs a majority for a pump that must run");
		job = cluster.lead("tower", isLone ? { allowManyHoldersAfterMs: 15_000 } : {});
		pump = job.output(4);
	}
	if (job) pump.write(isLow);
	announce();
}, 2000);
