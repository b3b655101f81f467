// Uses the boards from Node.js. `node client.mjs` shows the queue, and `draw` or `call` behind that sends a command first.
import { connect } from "balsa/client";
import { CALL, CALLED, DRAW, DRAWN } from "./tickets.js";

const COMMANDS = new Map([
	["draw", DRAW],
	["call", CALL],
]);
const [, , word] = process.argv;
if (word !== undefined && !COMMANDS.has(word)) throw new Error(`give draw or call in place of ${word}`);

const cluster = await connect({ machine: true });
try {
	if (word !== undefined) {
		const answer = await cluster.submit(Uint8Array.of(COMMANDS.get(word)));
		console.log(`ticket ${new DataView(answer.buffer).getUint32(0)}`);
	}
	const queue = new DataView((await cluster.query()).buffer);
	console.log(`${queue.getUint32(DRAWN)} drawn, ${queue.getUint32(CALLED)} called`);
} finally {
	await cluster.close();
}
