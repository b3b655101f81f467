// The shortest waking: examples/sensor without its analog input.
import Cluster from "balsa";

const PERIOD_MS = 60_000;

export default async function main() {
	const cluster = new Cluster({ awakeMs: 15_000, retryMs: PERIOD_MS });
	await cluster.put(`sensors/${cluster.id}`, "0").catch((error) => trace(`${error.code}\n`));
	cluster.sleep(PERIOD_MS);
}
