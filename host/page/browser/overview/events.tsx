/** The last events, the newest first, under a line for each day. Times are in the phone's zone. */
import { eventsIn, lacksChange, withPowerCuts } from "../../../entities/events.ts";
import type { BoardRow, KeysReply } from "../../../entities/model.ts";
import { listed } from "./site.ts";

function dayOf(utcMs: number | null): string {
	return utcMs ? new Date(utcMs).toLocaleDateString([], { dateStyle: "full" }) : "Time unknown";
}

export function Events({ boards = [], keys }: { keys: KeysReply; boards: readonly BoardRow[] | undefined }) {
	const names = Object.fromEntries(boards.flatMap(({ id, name }) => (name ? [[id, name]] : [])));
	const events = withPowerCuts(eventsIn(keys.events ?? "", names, keys.entities), names).reverse();
	const days = events.map(({ utcMs }) => dayOf(utcMs));
	const changed = keys.entities.filter((row) => lacksChange(row, events)).map(({ name }) => name);
	const notes = [
		!keys.isCurrent && "Newer events may be missing.",
		keys.hasLateEvents && "The list is behind, and will catch up.",
		changed.length > 0 && `The list lacks the last change of ${listed(changed)}.`,
	].filter(Boolean);
	return (
		<ul>
			{notes.length > 0 && <li class="hint">{notes.join(" ")}</li>}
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
