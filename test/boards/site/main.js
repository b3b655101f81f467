// A whole site. Each program costs a build, so this one has all that the tests of the page and the alerts need.
import Cluster from "balsa";
import { sendAlerts } from "balsa/alerts";
import { servePage } from "balsa/page";
import { alarm, keepEvents, onPress, outputRecord, timeOfDay } from "balsa/recipes";
import entities from "entities";
import Timer from "timer";

export default function main() {
	const cluster = new Cluster();
	sendAlerts(cluster, { remindMinutes: 15 });
	servePage(cluster, "pump", entities);
	keepEvents(cluster);
	timeOfDay(cluster);
	onPress(cluster, "horn", () => trace("the horn is silent\n"));

	// The lease outlasts the time in which a page must notice its holder's death.
	const pump = cluster.lead("pump", { seconds: 12 }).output(4, { record: outputRecord(cluster, "pump/record") });
	const drive = () => pump.write(cluster.get("pump/mode") !== "off");
	cluster.watch("pump/mode", drive);
	drive();
	cluster.watch("warm", () => cluster.lead("fan", { seconds: 12, allowManyHoldersAfterMs: 15_000 }).output(5).write(1));

	cluster.watch(`cellar/${cluster.id}`, (_, text) => alarm(cluster, "cellar", text));
	cluster.watch("dry", (_, text) => cluster.id === 2 && alarm(cluster, "dry", text, { site: true }));
	// The cut at 120 characters goes through an emoji.
	cluster.watch("alarm", (_, text) => alarm(cluster, "<i>attic</i>", text?.padEnd(119, "·").concat("💧")));
	// No zones are a RangeError.
	Timer.repeat(() => new Array(Number(cluster.get("zones") ?? 2) - 1), 1000);
}
