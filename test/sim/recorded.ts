import type { Simulated } from "../../sim/stream/link";
import { record } from "../../sim/stream/record";
import { Timeline } from "../../site/view/timeline";

/** @returns the whole stream of a seed or story, as the page keeps it */
export function recorded(source: Simulated): Timeline {
	const timeline = new Timeline();
	record(source, (event) => timeline.add(event));
	return timeline;
}
