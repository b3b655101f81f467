/** Strip charts of the last ten seconds. */
import { useMemo } from "preact/hooks";
import type { Props } from "../player.ts";
import type { Timeline } from "../timeline.ts";
import { count } from "../words.ts";

const BARS = 50;
const BAR_MS = 200;
const CHARTS = { commits: "Commits", latency: "Latency of calls", roundTrip: "Round trips" } as const;
type Measure = keyof typeof CHARTS;

/** A bar is the sum of commits, or the longest of the times. */
function chartOf(timeline: Timeline, type: Measure, untilMs: number) {
	const fromMs = untilMs - BARS * BAR_MS;
	const bars = new Array<number>(BARS).fill(0);
	for (const { ms, value } of timeline.between(type, fromMs, untilMs)) {
		const at = Math.ceil((ms - fromMs) / BAR_MS) - 1;
		bars[at] = type === "commits" ? bars[at] + (value * 1000) / BAR_MS : Math.max(bars[at], value);
	}
	const top = Math.max(...bars);
	return (
		<figure key={type} class={type}>
			<figcaption>
				{CHARTS[type]}{" "}
				<span class="hint">{top === 0 ? "none" : `up to ${count(top)} ${type === "commits" ? "a second" : "ms"}`}</span>
			</figcaption>
			<svg viewBox={`0 0 ${BARS} 1`} preserveAspectRatio="none" aria-hidden="true">
				<path d={bars.map((bar, at) => (bar === 0 ? "" : `M${at} 1v${-Math.max(0.05, bar / top)}h0.7V1z`)).join("")} />
			</svg>
		</figure>
	);
}

export function Charts({ player: { ms, timeline } }: Props) {
	const untilMs = ms - (ms % BAR_MS);
	return useMemo(
		() => <>{(Object.keys(CHARTS) as Measure[]).map((type) => chartOf(timeline, type, untilMs))}</>,
		[timeline, untilMs],
	);
}
