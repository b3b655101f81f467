/** One lane for each log, aligned by index. An entry shows its term, as a number and as a colour. */
import { useMemo } from "preact/hooks";
import type { NodeView } from "../../../../sim/stream/stream.ts";
import type { Props } from "../player.ts";
import { short } from "../words.ts";
import { Legend, POINTER, SQUARE } from "./legend.tsx";

const NARROW = matchMedia("(max-width: 640px)");
const [LEFT, TOP, CELL, LANE] = [22, 18, 30, 33];
/** style.css has so many. */
const TERM_COLOURS = 6;

const LEGEND = (
	<Legend
		marks={[
			["committed, with its term", "entry committed term-1", SQUARE],
			["not known as committed", "entry term-1", SQUARE],
			["rotten", "entry faulty", SQUARE],
			["commit index", "commit-line", "M0-6v12"],
			["the leader knows that it matches", "match", POINTER],
		]}
	/>
);

/** @param first the first index that is shown */
function entriesOf({ commitIndex, faultyIndex, lastIndex, runs }: NodeView, first: number) {
	if (lastIndex < first)
		return (
			<text class="small start" x="6" y="16">
				{lastIndex === 0 ? "empty" : `ends at ${lastIndex}`}
			</text>
		);
	const compacted = (runs[0]?.[1] ?? lastIndex + 1) - first;
	const entries = [];
	for (const [term, from, to] of runs)
		for (let index = Math.max(from, first); index <= to; index++) {
			const state = index === faultyIndex ? "faulty" : index <= commitIndex ? "committed" : "";
			const x = (index - first) * CELL;
			entries.push(
				<g class={`entry ${state} term-${term % TERM_COLOURS}`}>
					<rect x={x + 2.5} y="1" width={CELL - 5} height="22" rx="4" />
					<text x={x + CELL / 2} y="16">
						{term === 0 ? "?" : term % 1000}
					</text>
				</g>,
			);
		}
	return (
		<>
			{compacted > 0 && <rect class="hub" x="2" y="1" width={compacted * CELL - 4} height="22" rx="4" />}
			{compacted > 1 && (
				<text class="small" x={(compacted * CELL) / 2} y="16">
					snapshot
				</text>
			)}
			{entries}
		</>
	);
}

function Lane({ first, match, node, row }: { node: NodeView; row: number; first: number; match: number }) {
	const entries = entriesOf(node, first);
	return (
		<g class="lane" data-role={node.role} transform={`translate(${LEFT} ${TOP + row * LANE})`}>
			<text class="role" x="-13" y="16">
				{node.id}
			</text>
			{entries}
			{match >= first && <path class="match" d={POINTER} transform={`translate(${(match - first + 0.5) * CELL} 28)`} />}
		</g>
	);
}

function lanesOf(nodes: readonly NodeView[], leader: NodeView | undefined, columns: number) {
	const first = Math.max(1, ...nodes.map(({ lastIndex }) => lastIndex - columns + 1));
	const committed = Math.max(0, ...nodes.map(({ commitIndex }) => commitIndex)) - first + 1;
	const height = TOP + nodes.length * LANE;
	const label = nodes.map(
		({ commitIndex, id, lastIndex }) => `${id}: up to ${lastIndex}, committed up to ${commitIndex}.`,
	);
	return (
		<>
			<svg
				viewBox={`0 0 ${LEFT + columns * CELL + 2} ${height}`}
				role="img"
				aria-label={`Entries by node. ${label.join(" ")}`}
			>
				<pattern id="hatch" width="5" height="5" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
					<path class="lost" d="M2 0v5" />
				</pattern>
				{Array.from({ length: columns }, (_, at) => (
					<text key={at} class="index" x={LEFT + (at + 0.5) * CELL} y="10">
						{first + columns <= 1000 || (first + at) % 5 === 0 ? short(first + at, 6) : ""}
					</text>
				))}
				<path
					class="slots"
					d={nodes.map((_, row) => `M${LEFT + 2} ${TOP + 12 + row * LANE}h${columns * CELL - 2}`).join("")}
				/>
				{nodes.map((node, row) => (
					<Lane key={node.id} node={node} row={row} first={first} match={leader?.matches[node.id] ?? 0} />
				))}
				{committed > 0 && <path class="commit-line" d={`M${LEFT + committed * CELL} ${TOP - 4}V${height - 4}`} />}
			</svg>
			{LEGEND}
		</>
	);
}

export function Logs({ player: { ms, timeline } }: Props) {
	const nodes = timeline.nodes(ms);
	const columns = NARROW.matches ? 12 : 26;
	// Most changes of a node are only of its timer.
	const shown = JSON.stringify(nodes.map((node) => ({ ...node, ms: 0, timer: null })));
	return useMemo(() => lanesOf(nodes, timeline.leader(ms), columns), [shown, columns]);
}
