// Each board is a ticket dispenser with a button, and with a lamp that is on while somebody waits.
import Digital from "embedded:io/digital";
import Cluster from "balsa";
import Timer from "timer";
import { CALLED, DRAW, DRAWN, tickets } from "./tickets.js";

export default function main() {
	const cluster = new Cluster({ machine: tickets });
	const lamp = new Digital({ pin: 4, mode: Digital.Output });
	// The button connects pin 5 to ground.
	const button = new Digital({ pin: 5, mode: Digital.InputPullUp });

	cluster.watchState((state) => lamp.write(state.getUint32(DRAWN) > state.getUint32(CALLED) ? 1 : 0));

	async function draw() {
		try {
			const answer = await cluster.submit(Uint8Array.of(DRAW));
			trace(`ticket ${new DataView(answer.buffer).getUint32(0)}\n`);
		} catch (error) {
			// The queue is full, or the cluster does not answer. An error that nobody catches would restart the board.
			trace(`no ticket: ${error}\n`);
		}
	}

	let wasPressed = false;
	Timer.repeat(() => {
		const isPressed = button.read() === 0;
		if (isPressed && !wasPressed) draw();
		wasPressed = isPressed;
	}, 50);
}
