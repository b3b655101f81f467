/** The nodes in a ring, the clients in its middle, and the datagrams between them. */
import type { DatagramKind, EventOf, NodeView } from "../../../../sim/stream/stream.ts";
import type { Player, Props } from "../player.ts";
import { short } from "../words.ts";
import { CROSS, circle, Legend, type Mark, POINTER, SQUARE } from "./legend.tsx";

type Point = readonly [x: number, y: number];

const RADIUS = 142;
/** A datagram of 1 ms would never be seen, so each is drawn for at least this long, by the page's clock. */
const SEEN_MS = 220;
const DATAGRAMS_MAX = 120;
const CROSS_MS = 200;

const KINDS: { readonly [kind in DatagramKind]: Mark } = {
	heartbeat: ["heartbeat", "heartbeat", circle(3)],
	append: ["entries", "append", SQUARE],
	answer: ["answer", "answer", circle(3)],
	vote: ["vote", "vote", "M0-6l6 6-6 6-6-6z"],
	copy: ["snapshot or repair", "copy", "M-2-6h4v4h4v4h-4v4h-4v-4h-4v-4h4z"],
	client: ["client", "client", POINTER],
};
const LEGEND = <Legend marks={[...Object.values(KINDS), ["lost", "lost", CROSS]]} />;

const DIAMOND = "M0-27l27 27-27 27-27-27z";
const BOX = "M-19-19h38v38h-38z";
const SHAPES: { readonly [role: string]: string } = {
	leader: "M0-30l26 15v30l-26 15-26-15v-30z",
	candidate: DIAMOND,
	"pre-candidate": DIAMOND,
	learner: BOX,
	witness: BOX,
};

function placeOf(ids: readonly number[], id: number): Point {
	const angle = (2 * Math.PI * ids.indexOf(id)) / ids.length;
	return ids.includes(id) ? [RADIUS * Math.sin(angle), -RADIUS * Math.cos(angle)] : [0, 0];
}

/** @returns a point on the way from one end's edge to the other's. Each direction keeps to its right */
function along([x, y]: Point, [toX, toY]: Point, part: number): Point {
	const length = Math.hypot(toX - x, toY - y) || 1;
	const [dx, dy, way] = [(toX - x) / length, (toY - y) / length, 34 + part * (length - 68)];
	return [x + dx * way - dy * 4, y + dy * way + dx * 4];
}

/** @returns what the node's application has switched on, or "" */
function outputsOf({ ms, timeline }: Player, id: number): string {
	const on = timeline.at("outputs", ms, id)?.on ?? [];
	// The event of its outputs comes a moment after that of a board's death.
	const isDead = timeline.at("node", ms, id)?.role === "off";
	return on.length === 0 || isDead ? "" : `${on.join(", ").replaceAll(", pin", ",")} on`;
}

/** A label on the side of the node that its role leaves free. */
function Outputs({ id, player }: Props & { id: number }) {
	const text = outputsOf(player, id);
	if (text === "") return null;
	const [x, y] = placeOf(player.timeline.ids, id);
	const width = 14 + 6.5 * text.length;
	return (
		<g class="outputs" data-id={id} transform={`translate(${x} ${y < 0 ? y + 46 : y - 46})`}>
			<rect x={-width / 2} y="-10" width={width} height="20" rx="10" />
			<text y="4">{text}</text>
		</g>
	);
}

function Node({ node, player }: Props & { node: NodeView }) {
	const { id, role, term, timer } = node;
	const [x, y] = placeOf(player.timeline.ids, id);
	const left = timer === null ? 0 : Math.max(0, Math.min(1, (timer[1] - player.ms) / (timer[1] - timer[0] || 1)));
	const labelY = y < 0 ? -54 : 49;
	return (
		<g
			class="node"
			data-role={role}
			data-id={id}
			transform={`translate(${x} ${y})`}
			onPointerDown={() => player.set({ chosen: id })}
		>
			<circle class={player.chosen === id ? "ground chosen" : "ground"} r="36" />
			{timer && <circle class="track" r="31" />}
			{timer && (
				<circle
					class="timer"
					r="31"
					pathLength={1}
					transform="rotate(-90)"
					stroke-dasharray={`${player.isStill ? Math.ceil(left * 4) / 4 : left} 1`}
				/>
			)}
			<path d={SHAPES[role] ?? circle(24)} />
			<text class="id" y="7">
				{id}
			</text>
			<text class="role" y={labelY}>
				{role}
			</text>
			<text class="small" y={labelY + 14}>
				term {short(term, 6)}
			</text>
		</g>
	);
}

function datagramMark(player: Player, { flightMs, from, kind, ms, to }: EventOf<"datagram">, leastMs: number) {
	const { isStill, timeline } = player;
	const shownMs = Math.max(flightMs ?? 0, leastMs);
	const ageMs = player.ms - ms;
	if (ageMs > shownMs + CROSS_MS) return [];
	const dies = flightMs === null || timeline.at("node", ms + flightMs, to)?.role === "off";
	if (ageMs > shownMs && !dies) return [];
	const part = (isStill ? 0.7 : Math.min(1, ageMs / shownMs)) * (flightMs === null ? 0.45 : 1);
	const place = along(placeOf(timeline.ids, from), placeOf(timeline.ids, to), part);
	const [className, path] = ageMs > shownMs ? ["lost", CROSS] : KINDS[kind].slice(1);
	return [{ className, path: `M${place.map((number) => number.toFixed(1))}m${path.slice(1)}` }];
}

/** One path for each kind costs the browser much less than one for each datagram. */
function pathsOf(marks: readonly { className: string; path: string }[]) {
	const paths = new Map<string, string>();
	for (const { className, path } of marks) paths.set(className, (paths.get(className) ?? "") + path);
	return [...paths].sort().map(([className, path]) => <path key={className} class={className} d={path} />);
}

export function Ring({ player }: Props) {
	const { isPlaying, isStill, ms, timeline } = player;
	const { ids } = timeline;
	const nodes = timeline.nodes(ms);
	const cuts = timeline.at("cuts", ms)?.links ?? [];
	const wires = { whole: "", cut: "" };
	// Each half of a wire shows the direction that begins there.
	for (const from of ids)
		for (const to of ids) {
			const [[x, y], [toX, toY]] = [placeOf(ids, from), placeOf(ids, to)];
			wires[cuts.some(([a, b]) => a === from && b === to) ? "cut" : "whole"] +=
				`M${x} ${y}L${(x + toX) / 2} ${(y + toY) / 2}`;
		}
	const leastMs = Math.max(1, SEEN_MS * Math.min(player.rate, 1));
	const described = nodes.map(({ id, role, term }) =>
		[`${id}: ${role}`, `term ${term}`, outputsOf(player, id)].filter(Boolean).join(", "),
	);
	const datagrams = isStill && isPlaying ? [] : timeline.last("datagram", ms, DATAGRAMS_MAX);
	return (
		<>
			<svg
				viewBox="-200 -212 400 422"
				role="img"
				aria-label={`Nodes. ${described.map((text) => `${text}.`).join(" ")}`}
			>
				<path class="wire" d={wires.whole} />
				<path class="wire cut" d={wires.cut} />
				<rect class="hub" x="-27" y="-12" width="54" height="24" rx="12" />
				<text class="small" y="4">
					clients
				</text>
				{nodes.map((node) => (
					<Node key={node.id} node={node} player={player} />
				))}
				<g class="datagrams">{pathsOf(datagrams.flatMap((datagram) => datagramMark(player, datagram, leastMs)))}</g>
				{ids.map((id) => (
					<Outputs key={id} id={id} player={player} />
				))}
			</svg>
			{LEGEND}
		</>
	);
}
