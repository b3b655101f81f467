/** The program "sump", with a job that can have a fault, and alarms of both kinds. */
import type { Job } from "../../application/job/campaign.ts";
import type * as Alerts from "../../host/exports/alerts.ts";
import type { Board } from "../../host/exports/testing.ts";
import type { Kit } from "../release/site.ts";
import { startOwner, type Told } from "./owner.ts";

/** What the boards of a release have told the outside, in sump-level-LEVEL.json. */
export interface SumpTold extends Pick<Told, "posts"> {
	readonly keys: readonly string[][];
	readonly events: readonly { readonly code?: string }[];
}

/** @returns the program's keys, each with its value in hexadecimal digits */
export function keysOf({ cluster }: Board): string[][] {
	return Array.from(cluster.list("", { bytes: true }), ([key, value]) => [key, Buffer.from(value).toString("hex")]);
}

/**
 * The keys `alarm/NAME` and `site/NAME` raise an alarm of board 2 and one of the site. Board 1 sends no alerts.
 * @returns boards that run the program from their next boot on, and the job of each by its id
 */
export async function startSump(seed = 1) {
	const owner = await startOwner({ seed });
	const jobs = new Map<number, Job>();
	const serve = (kit: Kit) => {
		const { alarm, cluster, sendAlerts } = kit as Kit & typeof Alerts;
		kit.keepEvents(cluster);
		if (cluster.id > 1) sendAlerts(cluster, { site: "Sump" });
		jobs.set(cluster.id, cluster.lead("pump"));
		if (cluster.id === 2) cluster.watch("alarm/", (key, text) => alarm(cluster, key.slice("alarm/".length), text));
		cluster.watch("site/", (key, text) => alarm(cluster, key.slice("site/".length), text, { site: true }));
	};
	for (const { id } of owner.boards.all) owner.site.mains.set(id, serve);
	return { ...owner, jobs };
}
