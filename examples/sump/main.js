// Two boards each have a pump and a float of their own, and take turns to empty one pit. A third board only votes.
import Digital from "embedded:io/digital";
import Cluster from "balsa";
import { sendAlerts } from "balsa/alerts";
import { servePage } from "balsa/page";
import { alarm, keepEvents, outputRecord, timeOfDay } from "balsa/recipes";
import entities from "entities";
import Timer from "timer";

const BOARDS_WITH_PUMP = Object.freeze([1, 2]);
const REST_SECONDS = 5;
/** A pump that has not lowered the water in this time gives way to the other. */
const TURN_SECONDS = 60;
/** The board that has pumped last asks so much later, so the other one is first. */
const COURTESY_SECONDS = 3;
/** Both pumps have had their turn by then. */
const ALARM_SECONDS = 150;
const OF_SITE = Object.freeze({ site: true });

export default function main() {
	const cluster = new Cluster();
	sendAlerts(cluster, { site: "Sump", boards: entities.boards, remindMinutes: 15 });
	servePage(cluster, "sump", entities);
	keepEvents(cluster);
	timeOfDay(cluster); // It gives the events their times.
	if (!BOARDS_WITH_PUMP.includes(cluster.id)) return;
	const float = new Digital({ pin: 1, mode: Digital.InputPullUp });
	const record = outputRecord(cluster, "sump/record");
	const me = String(cluster.id);

	let job;
	let wetSeconds = 0;
	let heldSeconds = 0;
	Timer.repeat(() => {
		wetSeconds = float.read() === 0 ? wetSeconds + 1 : 0;
		// Only a float that is down ends the alarm. After a restart, one that is up says nothing yet.
		if (wetSeconds > ALARM_SECONDS) alarm(cluster, "pit", "the water does not fall", OF_SITE);
		else if (wetSeconds === 0) alarm(cluster, "pit", undefined, OF_SITE);
		// Without a majority there is no token, and no turn ends.
		heldSeconds = job?.token ? heldSeconds + 1 : 0;
		if (heldSeconds === REST_SECONDS) cluster.put("sump/last", me).catch(() => {});

		const isOff = cluster.get("sump/mode") === "off";
		if (job && (isOff || wetSeconds === 0 || heldSeconds > TURN_SECONDS)) {
			job.close();
			job = undefined;
		} else if (!job && !isOff && wetSeconds > (cluster.get("sump/last") === me ? COURTESY_SECONDS : 0)) {
			// A flooded cellar is worse than two pumps at once.
			job = cluster.lead("sump", { allowManyHoldersAfterMs: 15_000 });
			job.output(4, { restMs: 1000 * REST_SECONDS, record }).write(1);
		}
	}, 1000);
}
