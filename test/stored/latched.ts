/** The program "latched", whose faults, alarms and settings outlast a boot without the program's help. */
import type { Job } from "../../application/job/campaign.ts";
import type { SiteEvent } from "../../host/entities/events.ts";
import type * as Alerts from "../../host/exports/alerts.ts";
import type { Kit } from "../release/site.ts";
import { startOwner } from "./owner.ts";

/** A share without `maxAgeMs`, whose meter leaves a mark. */
export const METERED = { total: 32, least: 6, most: 16 };
/** The pins of the job "fan", and of an output that only board 1 has. */
export const [FAN, STRIKE] = [5, 6];

/** What the boards of a release have told the outside, in latched.json. */
export interface LatchedTold {
	readonly events: readonly SiteEvent[];
	/** The item of `alertsMemo` that counts how often the alarm "pit" has stood for long. */
	readonly longCount: string;
}

/** @returns boards that run the program from their next boot on, and what each boot has made, by the board's id */
export async function startLatched(seed = 1) {
	const owner = await startOwner({ seed });
	const made = new Map<number, { readonly pump: Job; readonly settings: ReturnType<Kit["lastKnown"]> }>();
	const serve = (kit: Kit) => {
		const { cluster, lastKnown, outputRecord, sendAlerts } = kit as Kit & typeof Alerts;
		kit.keepEvents(cluster);
		sendAlerts(cluster, { site: "Works" });
		made.set(cluster.id, { pump: cluster.lead("pump"), settings: lastKnown(cluster, "settings/") });
		const fan = cluster.lead("fan").output(FAN, { record: outputRecord(cluster, "fan/record") });
		cluster.watch("fan/mode", (_, mode) => fan.write(mode === "on"));
		if (cluster.id === 1) cluster.output(STRIKE, { record: outputRecord(cluster, "strike/record") }).write(1);
	};
	for (const { id } of owner.boards.all) owner.site.mains.set(id, serve);
	return { ...owner, made };
}
