// Each board has a button that asks for entry, and is wired to the door's opener. Each entry is counted exactly once.
import Digital from "embedded:io/digital";
import Cluster from "balsa";
import { Queue } from "balsa/recipes";
import Timer from "timer";

const OPEN_MS = 500;
/** Nobody waits longer than this at a door, so an older press must not open it. */
const WAIT_SECONDS = 15;

export default function main() {
	const button = new Digital({ pin: 5, mode: Digital.InputPullUp });
	const cluster = new Cluster();
	// An output goes off if the program hangs or crashes.
	const opener = cluster.output(4);
	const requests = new Queue(cluster, "door/requests");

	// Two readings in a row count as a press, so neither a spike nor a bouncing contact opens the door.
	let downs = 0;
	Timer.repeat(() => {
		downs = button.read() === 0 ? downs + 1 : 0;
		if (downs === 2)
			requests.push(`board ${cluster.id}`, { timeoutMs: 5000, ttlSeconds: WAIT_SECONDS }).then(
				() => trace("accepted\n"),
				(error) => trace(`refused: ${error.code}\n`),
			);
	}, 50);

	// If this board dies before it has finished, the request returns, and another board opens the door.
	requests.work(async (request) => {
		opener.write(1);
		await new Promise((resolve) => Timer.set(resolve, OPEN_MS));
		opener.write(0);
		try {
			// One transaction removes the request and counts it, so no power cut can come between the two.
			await request.finish({ add: { "door/entries": 1 } });
		} catch (error) {
			// The counter is broken. Another try would open the door again, so report the error instead.
			trace(`not counted: ${error.message}\n`);
		}
	});
}
