// Each board has a button that asks for entry, and is wired to the door's opener. Each entry is counted exactly once.
import Cluster from "balsa";
import { Queue } from "balsa/recipes";
import Digital from "pins/digital";
import Timer from "timer";

const OPEN_MS = 500;

export default async function main() {
	const button = new Digital(0, Digital.InputPullUp);
	const opener = new Digital(4, Digital.Output);
	const cluster = new Cluster();
	const requests = new Queue(cluster, "door/requests");

	let wasDown = false;
	Timer.repeat(() => {
		const isDown = button.read() === 0;
		if (isDown && !wasDown)
			requests.push(`board ${cluster.id}`).then(
				() => trace("accepted\n"),
				(error) => trace(`refused: ${error.code}\n`),
			);
		wasDown = isDown;
	}, 50);

	for (;;) {
		// If this board dies before it has finished, the request returns, and another board opens the door.
		const request = await requests.take();
		opener.write(1);
		await new Promise((resolve) => Timer.set(resolve, OPEN_MS));
		opener.write(0);
		// One transaction removes the request and counts it, so no power cut can come between the two.
		await request.finish({ add: { "door/entries": 1 } });
	}
}
