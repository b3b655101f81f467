// A whole site: one board drives the pump of a well, and all boards serve a page and report problems to a phone.
import Digital from "embedded:io/digital";
import Cluster from "balsa";
import { sendAlerts } from "balsa/alerts";
import { servePage } from "balsa/page";
import { alarm, delay, outputRecord, settings } from "balsa/recipes";
import entities from "entities";

const OF_SITE = Object.freeze({ site: true });

export default function main() {
	const cluster = new Cluster();
	sendAlerts(cluster, { site: "Well", remindMinutes: 15 });
	servePage(cluster, "well", entities);
	const set = settings(cluster, entities);
	// The record tells the page whether the pump runs, and counts its hours.
	const record = outputRecord(cluster, "pump/record");
	const job = cluster.lead("pump");
	// Pin 4 can be high only while this board holds the job. The motor rests before each start.
	const pump = job.output(4, { restMs: 3000, record });
	// A float switch connects pin 1 of each board to ground while the well has water, so a broken wire stops the pump too.
	const float = new Digital({ pin: 1, mode: Digital.InputPullUp });
	// A delay begins as false, so this one keeps the pump off after a boot until the float has shown water.
	const hasWater = delay(cluster, { offMs: 400 });
	// Two readings stop the pump, and ripples do not start it again.
	const debounceDry = delay(cluster, { onMs: 400, offMs: 8000 });
	const staysDry = delay(cluster, { onMs: 30_000 });

	// Each board calls this function twice a second, and its result says whether the pump should run.
	pump.follow(() => {
		const isOpen = float.read() === 1;
		const isDry = debounceDry(isOpen);
		alarm(cluster, "No water", isDry ? "the well is dry, or a float's wire is broken" : undefined, OF_SITE);
		// If only this board's wire is broken, a standby takes over.
		job.setFault(staysDry(isDry) ? "its float shows no water" : undefined);
		return hasWater(!isOpen) && !isDry && set.get("pump/mode");
	}, 500);
}
