/** The invariants, each with the number of checks behind it. A lamp without a check is not green. */
import { LAMPS, type Lamp } from "../../../../sim/stream/stream.ts";
import type { Player, Props } from "../player.ts";
import { count } from "../words.ts";
import { CROSS } from "./legend.tsx";

const ICONS = { holds: "M-4 0l3 3 5-6", broken: CROSS, unknown: "M-4 0h8" };

function stateOf({ isComplete, ms, timeline }: Player, lamp: Lamp): [keyof typeof ICONS, string] {
	const violations = timeline.all("violation");
	if (violations.some((violation) => violation.lamp === lamp && violation.ms <= ms)) return ["broken", "broken"];
	const checks = timeline.at("checks", ms)?.counts[lamp];
	if (checks === undefined) return ["unknown", "not checked here"];
	if (checks === 0) return ["unknown", "nothing to check"];
	// A run's history is judged at its end. Each beginning of a linearizable history is linearizable too.
	const countsCalls = lamp === "Linearizable so far";
	if (countsCalls && (!isComplete || violations.length > 0)) return ["unknown", "not judged"];
	return ["holds", `${count(checks)} ${countsCalls ? "call" : "check"}${checks === 1 ? "" : "s"}`];
}

export function Lamps({ player }: Props) {
	return (
		<ul>
			{LAMPS.map((lamp) => {
				const [state, text] = stateOf(player, lamp);
				return (
					<li key={lamp} class={state}>
						<svg viewBox="-9 -9 18 18" role="img" aria-label={state}>
							<circle r="9" />
							<path d={ICONS[state]} />
						</svg>
						{lamp} <span class="hint">{text}</span>
					</li>
				);
			})}
		</ul>
	);
}
