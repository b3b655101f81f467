/** Runs the real core in the real simulator, beside the page's own thread. */

import { record } from "../../../sim/stories/record.ts";
import type { Simulated } from "../../../sim/stream/link.ts";
import type { StreamEvent } from "../../../sim/stream/stream.ts";

/** The page takes so many events between two frames. */
const BATCH_EVENTS = 1000;

addEventListener("message", ({ data }: MessageEvent<Simulated>) => {
	const batch: StreamEvent[] = [];
	record(data, (event) => {
		// Parsed JSON takes less memory than a structured clone.
		if (batch.push(event) === BATCH_EVENTS || event.type === "end") postMessage(JSON.stringify(batch.splice(0)));
	});
	close();
});
