/** The faults that a person can cause, and the node that they strike. */
import { PALETTE, type PaletteFault } from "../../../../sim/options/palette.ts";
import { linkText, PLAYGROUND } from "../../../../sim/stream/link.ts";
import type { Props } from "../player.ts";

export function Palette({ player }: Props) {
	const { chosen, mayStrike, source, timeline } = player;
	if (!mayStrike && "seed" in source)
		return <p class="hint">The time for faults is over, and the cluster must heal. Go back in time to cause one.</p>;
	if (!mayStrike)
		return (
			<p class="hint">
				{player.isLive ? "This link causes no faults in this cluster." : "A story brings its own faults."} Cause your
				own in the <a href={linkText({ source: PLAYGROUND })}>playground</a>.
			</p>
		);
	return (
		<>
			<fieldset class="buttons" aria-label="The node to strike">
				{[0, ...timeline.ids].map((id) => (
					<button key={id} type="button" aria-pressed={id === chosen} onClick={() => player.set({ chosen: id })}>
						{id || "Leader"}
					</button>
				))}
			</fieldset>
			<div class="buttons">
				{Object.entries(PALETTE).map(([fault, { key, label, text }]) => (
					<button
						key={fault}
						type="button"
						title={`The node ${text}`}
						aria-keyshortcuts={key}
						onClick={() => player.strike(fault as PaletteFault)}
					>
						{label} <kbd>{key}</kbd>
					</button>
				))}
			</div>
		</>
	);
}
