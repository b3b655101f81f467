/** A user's program, whose callbacks do what takes much machine stack in an ordinary application. */

import type { Cluster } from "../../../../application/cluster.ts";
import type { Leadership } from "../../../../application/job/campaign.ts";

/** Reads the store, parses and writes JSON of three levels from within a callback of an array, and puts. */
function work(cluster: Cluster, event: string): void {
	const settings = JSON.parse(cluster.get("settings") ?? '{"valves":[{"name":"north","litres":0.1}]}');
	settings.valves.forEach((valve: { name: string; litres: number }) => {
		const report = JSON.stringify({ event, valves: [{ ...valve, litres: valve.litres / 3 }] });
		cluster.put(`report/${valve.name.replace(/[^a-z]+/g, "-")}`, report).catch(() => undefined);
	});
}

/** @param onCallback is called at the start of each callback @returns the campaign; its `close` runs `onStop` */
export function startProgram(cluster: Cluster, onCallback: () => void): Leadership {
	let starts = 0;
	const callback = (event: string) => () => {
		onCallback();
		work(cluster, event);
		// A board whose `onStart` always throws would never keep the job, and a mistake in another callback is a crash.
		if (event === "start" && ++starts === 1) throw new Error("a mistake");
	};
	cluster.watch("key/10", callback("change"));
	return cluster.lead("pump", { onStart: callback("start"), onStop: callback("stop") });
}
