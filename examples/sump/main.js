// Two boards each have a pump and a float of their own, and take turns to empty one pit. A third board only votes.
import Digital from "embedded:io/digital";
import Cluster from "balsa";
import { sendAlerts } from "balsa/alerts";
import { servePage } from "balsa/page";
import { alarm, delay, keepEvents, outputRecord, settings, timeOfDay } from "balsa/recipes";
import entities from "entities";
import Timer from "timer";

const BOARDS_WITH_PUMP = Object.freeze([1, 2]);
/** A pump that has not lowered the water in this time gives way to the other, and is tried again after it. */
const TURN_SECONDS = 60;
/** The board that has pumped last asks so much later, so the other one is first. */
const COURTESY_SECONDS = 3;
/** Both pumps have had their turn by then. */
const ALARM_SECONDS = 150;
/** A float is suspect if the other pump has emptied the pit so often without it. */
const MISSES_MAX = 3;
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
	const set = settings(cluster, entities);
	const me = String(cluster.id);
	const myPump = entities.boards[me];
	const myFloat = `${myPump}'s float`;
	const debounceWet = delay(cluster, { onMs: 1500, offMs: 1500 });
	const hasWaited = delay(cluster, { onMs: 1000 * COURTESY_SECONDS });
	const isTurnOver = delay(cluster, { onMs: 1000 * TURN_SECONDS });
	const staysWet = delay(cluster, { onMs: 1000 * ALARM_SECONDS });

	let job;
	let pump;
	let misses = 0;
	let failures = 0;
	let last;
	function onPumped(_, id) {
		last = id;
		if (id !== me && ++misses >= MISSES_MAX) alarm(cluster, myFloat, "stays down while the other pump works", OF_SITE);
	}
	// A watch that begins without a copy of the store would restart the board later, perhaps while it pumps.
	cluster.ready().then(() => cluster.watch("sump/last", onPumped));

	Timer.repeat(() => {
		const isWet = debounceWet(float.read() === 0);
		// Only a float that is down ends the alarm. After a restart, one that is up says nothing yet.
		alarm(cluster, "pit", staysWet(isWet) ? "the water does not fall" : isWet ? null : undefined, OF_SITE);
		if (isWet) {
			misses = 0;
			alarm(cluster, myFloat, undefined, OF_SITE);
		}

		// Without a majority there is no token. Both pumps may then run, so neither is judged, and no turn ends.
		const isJudged = job?.token > 0 && pump.isOn;
		const hasFailed = isTurnOver(isJudged);
		// One turn may be too short for the water that has come in while the other pump was tried.
		if (hasFailed && ++failures >= 2) alarm(cluster, myPump, "moves too little water, or its float is stuck", OF_SITE);
		if (isJudged && !isWet) {
			failures = 0;
			alarm(cluster, myPump, undefined, OF_SITE);
			// Nobody awaits this call, so an outage or a full store is no crash.
			cluster.put("sump/last", me);
		}

		// The pumps take turns by `close`. A fault at the job would also stop the last pump.
		const isWanted = isWet && set.get("sump/mode");
		const mayAsk = hasWaited(isWanted) || last !== me;
		if (job && (!isWanted || hasFailed)) {
			job.close();
			job = pump = undefined;
		} else if (!job && isWanted && mayAsk) {
			// A flooded cellar is worse than two pumps at once.
			job = cluster.lead("sump", { allowManyHoldersAfterMs: 15_000 });
			pump = job.output(4, { restMs: 5000, record });
			pump.write(1);
		}
	}, 1000);
}
