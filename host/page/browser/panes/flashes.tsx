/** A map of each node's flash: its sectors, the stronger in colour the more often they were erased. */
import { useMemo } from "preact/hooks";
import type { FlashView } from "../../../../sim/stream/stream.ts";
import type { Props } from "../player.ts";
import { CROSS, circle, Legend, POINTER, SQUARE } from "./legend.tsx";

const [LEFT, WIDTH, GAP, TOP, ROW] = [18, 370, 6, 16, 22];
const SHADES = 5;
const SLOT = circle(3);
const RETIRED = `${circle(5)}M-3 3l6-6`;

const MARKS = [
	["most erased", "sector", SQUARE],
	["write head", "match", POINTER],
	["torn", "lost", CROSS],
	["retired", "lost", RETIRED],
] as const;
/** The small snapshots of profile A lie so far right that their label would be cut. */
const LABEL_RIGHT = LEFT + WIDTH - 12;
const LEGEND = <Legend marks={MARKS} />;
const LEGEND_OF_MOVED = <Legend marks={[...MARKS, ["moved snapshot", "match", SLOT]]} />;

function leftOf({ erases, log, snapshots, spare }: FlashView, sector: number): number {
	return (
		LEFT + (sector * WIDTH) / erases.length + GAP * [log, snapshots, spare].filter((start) => sector >= start).length
	);
}

function mapOf(flash: FlashView, row: number) {
	const { erases, head, id, retired, slots = [], torn } = flash;
	const width = WIDTH / erases.length;
	const least = Math.min(...erases);
	const range = Math.max(SHADES - 1, Math.max(...erases) - least);
	// One path for each shade: a board has hundreds of sectors.
	const shades = Array.from({ length: SHADES }, () => "");
	erases.forEach((times, sector) => {
		shades[Math.ceil(((times - least) / range) * (SHADES - 1))] +=
			`M${leftOf(flash, sector)} 0v14h${width > 4 ? width - 1.5 : width}v-14z`;
	});
	const mark = (sector: number, className: string, path: string, y: number) =>
		sector >= 0 && <path class={className} d={path} transform={`translate(${leftOf(flash, sector + 0.45)} ${y})`} />;
	return (
		<g class="map" transform={`translate(0 ${TOP + row * ROW})`}>
			<text class="role" x="6" y="12">
				{id}
			</text>
			{shades.map((path, shade) => (
				<path key={shade} class="sector" d={path} fill-opacity={0.16 + 0.21 * shade} />
			))}
			{slots.map((sector) => mark(sector, "match", SLOT, 7))}
			{mark(head, "match", POINTER, 16)}
			{mark(torn, "lost torn", CROSS, 6)}
			{mark(retired, "lost", RETIRED, 7)}
		</g>
	);
}

function FlashMap({ flash, row }: { flash: FlashView; row: number }) {
	return useMemo(() => mapOf(flash, row), [flash, row]);
}

function labelOf({ erases, head, id, retired, slots, torn }: FlashView): string {
	const moved = slots === undefined ? "" : `, its snapshots are at ${slots.join(" and ")}`;
	const marks = `${torn < 0 ? "" : `, ${torn} is torn`}${retired < 0 ? "" : `, ${retired} is retired`}`;
	return `Node ${id} writes to sector ${head}${moved}${marks}; at most ${Math.max(...erases)} erases.`;
}

export function Flashes({ player: { ms, timeline } }: Props) {
	const flashes = timeline.ids.flatMap((id) => timeline.at("flash", ms, id) ?? []);
	if (flashes.length === 0) return <p class="hint">No flash is in sight.</p>;
	const [first] = flashes;
	const hasMoved = flashes.some(({ slots }) => slots !== undefined);
	return (
		<>
			<svg
				viewBox={`0 0 ${LEFT + WIDTH + 3 * GAP} ${TOP + flashes.length * ROW}`}
				role="img"
				aria-label={flashes.map(labelOf).join(" ")}
			>
				{leftOf(first, first.log) > 60 && (
					<text class="index start" x={LEFT} y="10">
						id, vote
					</text>
				)}
				<text class="index start" x={leftOf(first, first.log)} y="10">
					log
				</text>
				<text class="index" x={Math.min(leftOf(first, (first.snapshots + first.spare) / 2), LABEL_RIGHT)} y="10">
					{hasMoved ? "log" : "snapshots"}
				</text>
				{flashes.map((flash, row) => (
					<FlashMap key={flash.id} flash={flash} row={row} />
				))}
			</svg>
			{hasMoved ? LEGEND_OF_MOVED : LEGEND}
		</>
	);
}
