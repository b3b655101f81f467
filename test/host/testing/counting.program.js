// A client that writes twice in each waking, so its session looks like that of a board which stays.
import Cluster from "balsa";
import { add } from "balsa/recipes";

export default async function main() {
	const cluster = new Cluster();
	await add(cluster, `sensors/${cluster.id}`);
	await add(cluster, `sensors/${cluster.id}`);
	cluster.sleep(10_000);
}
