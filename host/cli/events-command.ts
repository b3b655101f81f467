/** The command events: the list that `keepEvents` stores. */
import type { Command } from "commander";
import { EVENTS } from "../../application/events/lines.ts";
import { DONE } from "../../core/reasons.ts";
import { withPrefix } from "../../platform/node/client/client.ts";
import { addConnectionOptions, type JsonOptions, withClient } from "../connect/connection.ts";
import { boardNamesAmong, entitiesAmong } from "../entities/model.ts";
import { failureOf } from "../terminal/exit.ts";
import { example } from "../terminal/help.ts";
import type { Output } from "../terminal/output.ts";

const TIMEOUT_MS = 5000;

/** @returns the local time, as in "2027-01-31 23:59:00" */
function timeText(utcMs: number | null): string {
	return (utcMs === null ? "time unknown" : new Date(utcMs).toLocaleString("sv")).padEnd(19);
}

async function events(options: JsonOptions & { entities?: string }, output: Output): Promise<void> {
	const { entitiesOf } = await import("../entities/entities-file.ts");
	const { eventLinesAmong, eventsIn } = await import("../entities/events.ts");
	const declared = entitiesOf(options, "the events have no names");
	const { pairs, reason } = await withClient(options, (client) => client.range(...withPrefix(EVENTS)));
	if (reason !== DONE) throw failureOf(reason);
	const list = eventsIn(eventLinesAmong(pairs) ?? "", boardNamesAmong(declared), entitiesAmong(declared));
	if (options.json) output.out(`${JSON.stringify({ events: list })}\n`);
	else if (list.length === 0) output.error("No event is listed. The program must call keepEvents (docs/alerts.md).");
	else for (const { message, utcMs } of list) output.out(`${timeText(utcMs)}  ${message}\n`);
}

export function addEventsCommand(balsa: Command, output: Output): void {
	addConnectionOptions(balsa.command("events"), TIMEOUT_MS)
		.description("Print the site's last problems, takeovers, restarts and changes, the oldest first.")
		.option("--entities <file>", "JSON with the names of boards and controls; in a project, entities.json by default")
		.option("--json", "print one JSON object")
		.addHelpText(
			"after",
			`
The program must call keepEvents (docs/alerts.md). Times are in this computer's zone.
${example("events", "events --json")}`,
		)
		.action((options) => events(options, output));
}
