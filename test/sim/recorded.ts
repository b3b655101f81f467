import { Timeline } from "../../host/page/browser/timeline.ts";
import { record } from "../../sim/stories/record.ts";
import type { Simulated } from "../../sim/stream/link.ts";

/** @returns the whole stream of a seed or story, as the page keeps it */
export function recorded(source: Simulated): Timeline {
	const timeline = new Timeline();
	record(source, (event) => timeline.add(event));
	return timeline;
}
