/** The whole page at one moment. */
import type { ComponentChildren } from "preact";
import { Caption, Header } from "./header.tsx";
import { Charts } from "./panes/charts.tsx";
import { Feed } from "./panes/feed.tsx";
import { Flashes } from "./panes/flashes.tsx";
import { Keys } from "./panes/keys.tsx";
import { Lamps } from "./panes/lamps.tsx";
import { Logs } from "./panes/logs.tsx";
import { Palette } from "./panes/palette.tsx";
import { Ring } from "./panes/ring.tsx";
import type { Props } from "./player.ts";
import { Time } from "./time.tsx";
import { count } from "./words.ts";

function Pane({ children, name, title }: { name: string; title: string; children: ComponentChildren }) {
	return (
		<section class={`pane ${name}`} aria-label={title}>
			<h2>{title}</h2>
			{children}
		</section>
	);
}

function Footer({ player }: Props) {
	const end = player.timeline.at("end", Infinity);
	return (
		<footer>
			<p>
				{player.timeline.at("begin", Infinity)?.note}
				{end &&
					`The real core ran ${count(end.events)} events in this browser. Trace hash 0x${end.traceHash.toString(16).padStart(8, "0")}.`}
			</p>
			<label>
				<input
					type="checkbox"
					checked={player.hasShortcuts}
					onChange={() => player.set({ hasShortcuts: !player.hasShortcuts })}
				/>
				Shortcuts: space plays, comma and full stop step, digits choose a node
			</label>
		</footer>
	);
}

export function Page({ player }: Props) {
	return (
		<>
			<Header player={player} />
			<main aria-busy={!player.isLive && !player.isComplete}>
				<div class="top">
					<Caption player={player} />
					<Time player={player} />
				</div>
				<div class={player.timeline.ids.length > 5 ? "panes crowded" : "panes"}>
					<Pane name="ring" title="Cluster">
						<Ring player={player} />
					</Pane>
					<Pane name="logs" title="Logs">
						<Logs player={player} />
					</Pane>
					<Pane name="keys" title="Keys">
						<Keys player={player} />
					</Pane>
					<Pane name="feed" title="What happened">
						<Feed player={player} />
					</Pane>
					<Pane name="palette" title="Faults">
						<Palette player={player} />
					</Pane>
					<Pane name="flashes" title="Flash">
						<Flashes player={player} />
					</Pane>
					<Pane name="charts" title="The last ten seconds">
						<Charts player={player} />
					</Pane>
					<Pane name="lamps" title="Invariants">
						<Lamps player={player} />
					</Pane>
				</div>
			</main>
			<Footer player={player} />
		</>
	);
}
