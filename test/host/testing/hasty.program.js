// A sensor with little time for its put. A key says whether the call or the waking runs out of time first.
import Cluster from "balsa";

export default async function main() {
	const cluster = new Cluster({ awakeMs: 5000, retryMs: 10_000 });
	const timeoutMs = Number(await cluster.read("sensors/timeout"));
	if (timeoutMs) await cluster.put("sensors/cellar", "21", { ttlSeconds: 3600, timeoutMs }).catch(() => {});
	cluster.sleep(10_000);
}
