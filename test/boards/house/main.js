// Prints what `settings` and `readings` give. The test has one member, so a copy of its key stands for board 200.
import Cluster from "balsa";
import { readings, settings } from "balsa/recipes";
import entities from "entities";
import Timer from "timer";

export default async function main() {
	const cluster = new Cluster();
	const set = settings(cluster, entities);
	const house = readings(cluster, "celsius", { maxAgeMs: 30_000 });
	const print = (what, found) => trace(`house: ${what} ${JSON.stringify(found)}\n`);
	const all = () => Object.keys(entities).map((key) => set.get(key));
	const sleep = (ms) => new Promise((resolve) => Timer.set(resolve, ms));

	print("defaults", all());
	await cluster.transaction({ put: { "house/heat": "off", "house/target": "-4.5", "house/fan": "high" } });
	print("stored", all());
	await cluster.transaction({ put: { "house/heat": "Öff", "house/target": "20\n", "house/fan": "low\0" } });
	print("wrong", all());

	house.set(21.5);
	await sleep(10_000);
	await cluster.put("balsa/readings/celsius/200", cluster.get(`balsa/readings/celsius/${cluster.id}`));
	print("fresh", house.fresh());
	await sleep(20_000);
	print("old", house.fresh());
	Timer.repeat(() => house.set(house.fresh().length + Math.random()), 1000);
}
