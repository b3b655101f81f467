// The pump with its page. The names, and the alarm's text, are what a page could take for markup or break on.
import Cluster from "balsa";
import { servePage } from "balsa/page";
import { alarm } from "balsa/recipes";
import entities from "entities";

export default function main() {
	const cluster = new Cluster();
	const pump = cluster.lead("pump", { seconds: 3 }).output(4);
	const drive = () => pump.write(cluster.get("pump/mode") !== "off");
	cluster.watch("pump/", drive);
	drive();

	let page = servePage(cluster, "pump", entities);
	// The cut at 120 characters goes through an emoji.
	cluster.watch("alarm", (_, text) => alarm(cluster, "<i>cellar</i>", text?.padEnd(119, "·").concat("💧")));
	cluster.watch("serve", (_, value) => {
		if (value === "no") page.close();
		else page = servePage(cluster, "pump", entities);
	});
}
