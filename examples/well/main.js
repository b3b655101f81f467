// A whole site: one board drives the pump of a well, and all boards serve a page and report problems to a phone.
import Digital from "embedded:io/digital";
import Cluster from "balsa";
import { sendAlerts } from "balsa/alerts";
import { servePage } from "balsa/page";
import { alarm, outputRecord } from "balsa/recipes";
import entities from "entities";
import Timer from "timer";

const OF_SITE = Object.freeze({ site: true });

export default function main() {
	const cluster = new Cluster();
	sendAlerts(cluster, { site: "Well", remindMinutes: 15 });
	servePage(cluster, "well", entities);
	// The record tells the page whether the pump runs, and counts its hours.
	const record = outputRecord(cluster, "pump/record");
	// Pin 4 can be high only while this board holds the job. The motor rests before each start.
	const pump = cluster.lead("pump").output(4, { restMs: 3000, record });
	// A float switch connects pin 1 of each board to ground while the well is dry.
	const float = new Digital({ pin: 1, mode: Digital.InputPullUp });

	Timer.repeat(() => {
		const isDry = float.read() === 0;
		alarm(cluster, "dry", isDry ? "the well has no water" : undefined, OF_SITE);
		pump.write(!isDry && cluster.get("pump/mode") !== "off");
	}, 500);
}
