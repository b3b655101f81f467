// A sensor whose reading expires. The first sensor also pushes to a queue.
import Cluster from "balsa";
import { Queue } from "balsa/recipes";

export default async function main() {
	const cluster = new Cluster();
	try {
		await cluster.put(`sensors/${cluster.id}`, "21", { ttlSeconds: 40 + (cluster.id % 10) });
		if (cluster.id === 101) await new Queue(cluster, "sensors/alarms").push("frost", { ttlSeconds: 600 });
	} catch (error) {
		trace(`${error.code}\n`);
	}
	cluster.sleep(15_000);
}
