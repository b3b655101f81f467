/** A user's program, whose callbacks do what takes much machine stack in an ordinary application. */
import type { Leadership } from "../../../../core/application/campaign";
import type { Cluster } from "../../../../core/application/cluster";

/** Reads the store, parses and writes JSON of three levels from within a callback of an array, puts, and throws. */
function work(cluster: Cluster, event: string): never {
	const settings = JSON.parse(cluster.get("settings") ?? '{"valves":[{"name":"north","litres":0.1}]}');
	settings.valves.forEach((valve: { name: string; litres: number }) => {
		const report = JSON.stringify({ event, valves: [{ ...valve, litres: valve.litres / 3 }] });
		cluster.put(`report/${valve.name.replace(/[^a-z]+/g, "-")}`, report).catch(() => undefined);
	});
	throw new Error("a mistake");
}

/** @param onCallback is called at the start of each callback @returns the campaign; its `close` runs `onStop` */
export function startProgram(cluster: Cluster, onCallback: () => void): Leadership {
	const callback = (event: string) => () => {
		onCallback();
		work(cluster, event);
	};
	cluster.watch("key/10", callback("change"));
	return cluster.lead("pump", { onStart: callback("start"), onStop: callback("stop") });
}
