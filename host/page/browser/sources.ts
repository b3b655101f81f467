/** Where a stream comes from: a worker with the simulator, or `balsa view`. */
import type { PaletteFault } from "../../../sim/options/palette.ts";
import type { Source } from "../../../sim/stream/link.ts";
import type { StreamEvent } from "../../../sim/stream/stream.ts";

const NO_SERVER = "`balsa view` does not answer to this link. Start it again, and open the link that it prints.";
const NO_NEWS = "This picture is out of date: `balsa view` sends nothing. The command or its cluster may have stopped.";
/** A live stream has five batches a second. */
const SILENCE_MS = 4000;

/**
 * @param complain gets a sentence for people, and "" when the problem is over
 * @returns a function that ends the stream
 */
export function openStream(
	source: Source,
	take: (events: StreamEvent[]) => void,
	complain: (text: string) => void,
): () => void {
	if ("live" in source) {
		const events = new EventSource(`events?${new URLSearchParams({ token: source.live })}`);
		let timer = setTimeout(complain, SILENCE_MS, NO_NEWS);
		events.onmessage = ({ data }) => {
			clearTimeout(timer);
			timer = setTimeout(complain, SILENCE_MS, NO_NEWS);
			complain("");
			take(JSON.parse(data));
		};
		events.onerror = () => {
			clearTimeout(timer);
			complain(NO_SERVER);
		};
		return () => {
			clearTimeout(timer);
			events.close();
		};
	}
	if (location.protocol === "file:") throw new Error("The simulator needs a web server. Run `npm run site -- --open`.");
	const worker = new Worker("worker.js");
	worker.onmessage = ({ data }) => take(JSON.parse(data));
	worker.onerror = ({ message }) => complain(`The simulator has stopped: ${message ?? "worker.js did not load"}`);
	worker.postMessage(source);
	return () => {
		worker.onmessage = null;
		worker.terminate();
	};
}

/** Asks `balsa view` for a fault. @returns why it did not happen, or "" */
export async function strikeLive(token: string, fault: PaletteFault, node: number): Promise<string> {
	try {
		const response = await fetch(`strike?${new URLSearchParams({ token, fault, node: `${node}` })}`, {
			method: "POST",
		});
		return await response.text();
	} catch {
		return NO_SERVER;
	}
}
