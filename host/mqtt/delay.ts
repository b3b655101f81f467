/**
 * Tells how long a command may have waited on its way, for example while the bridge was paused or the network stood still.
 * A message has no timestamp. But TCP keeps the order, so what arrives after the answer to a ping is newer than that ping.
 */
import type { MqttClient } from "mqtt";

const PING_MS = 1000;

/** The first clock stops while the computer sleeps, and the second can be set back. */
const clocks = () => [performance.now(), Date.now()];

/** Pings until the connection ends. @returns a function that gives the milliseconds by which an answer is overdue */
export function measureDelay(client: MqttClient): () => number {
	let answered = clocks();
	let asked: number[] | undefined;
	const timer = setInterval(() => {
		if (asked !== undefined) return;
		asked = clocks();
		client.sendPing();
	}, PING_MS);
	client.on("close", () => clearInterval(timer));
	client.on("packetreceive", ({ cmd }) => {
		if (cmd === "pingresp") [answered, asked] = [asked ?? answered, undefined];
	});
	return () => Math.max(0, ...clocks().map((nowMs, clock) => nowMs - answered[clock] - PING_MS));
}
