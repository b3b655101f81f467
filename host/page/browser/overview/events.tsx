/** The last events, the newest first, under a line for each day. Times are in the phone's zone. */
import { eventsIn, withPowerCuts } from "../../../entities/events.ts";
import type { BoardRow, KeysReply } from "../../../entities/model.ts";

function dayOf(utcMs: number | null): string {
	return utcMs ? new Date(utcMs).toLocaleDateString([], { dateStyle: "full" }) : "Time unknown";
}

export function Events({ boards = [], keys }: { keys: KeysReply; boards: readonly BoardRow[] | undefined }) {
	const names = Object.fromEntries(boards.flatMap(({ id, name }) => (name ? [[id, name]] : [])));
	const events = withPowerCuts(eventsIn(keys.events ?? "", names, keys.entities), names).reverse();
	const days = events.map(({ utcMs }) => dayOf(utcMs));
	return (
		<ul>
			{!keys.isCurrent && <li class="hint">Newer events may be missing.</li>}
			{events.map(({ kind, message, utcMs }, at) => (
				<>
					{days[at] !== days[at - 1] && <li class="hint value">{days[at]}</li>}
					<li>
						{utcMs && <time class="hint">{new Date(utcMs).toLocaleTimeString([], { timeStyle: "short" })}</time>}
						<bdi class={kind === "begun" ? "value" : ""}>{message}</bdi>
					</li>
				</>
			))}
		</ul>
	);
}
