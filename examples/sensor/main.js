// A sensor on a battery. It is only a client, so the cluster does not miss it while it sleeps.
import Analog from "embedded:io/analog";
import Cluster from "balsa";

const PERIOD_MS = 60_000;

export default async function main() {
	const soil = new Analog({ pin: 0 });
	// Whatever goes wrong from here on, the board is asleep again after 15 s.
	const cluster = new Cluster({ awakeMs: 15_000, retryMs: PERIOD_MS });
	try {
		// The key outlasts a dead sensor, so the members check its age with `ageOf`.
		await cluster.put(`sensors/${cluster.id}`, String(soil.read()));
	} catch (error) {
		// The next reading replaces this one, so a retry is not worth its battery.
		trace(`not written: ${error.code}\n`);
	}
	cluster.sleep(PERIOD_MS);
}
