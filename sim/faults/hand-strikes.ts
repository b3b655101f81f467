/** Causes the faults of the palette in a simulated world. */
import { RECORD_HEADER_BYTES } from "../../core/journal/medium/layout.ts";
import { FORGETTING_FAULTS } from "../options/names.ts";
import type { Options } from "../options/options.ts";
import { LOSS_PERCENT, PALETTE, PAUSE_MS, type PaletteFault, victimOf } from "../options/palette.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { World } from "../world/world.ts";
import { RotStrikes } from "./rot-strikes.ts";

/** A skewed clock runs twice as fast. */
const SKEW_PERMILLE = 2000;

/** Plans the strikes of a run. After its time under faults the run must heal, so later strikes do not happen. */
export function planStrikes(world: World, options: Options): void {
	for (const { fault, ms, node } of options.strikes ?? [])
		if (ms < options.durationMs && node <= world.nodes.length)
			world.after(ms, () => strike(world, options, fault, world.nodes[node - 1]));
}

/** Causes a fault now, unless Balsa does not promise to survive it in this run. */
export function strike(world: World, options: Options, fault: PaletteFault, node: SimulatedNode): void {
	const obstacle = obstacleOf(world, options, fault, node);
	if (obstacle !== "") return world.onlooker?.struck(node.id, `is spared: ${obstacle}`);
	world.onlooker?.struck(victimOf(fault, node.id), PALETTE[fault].text);
	switch (fault) {
		case "kill":
			return world.crash(node);
		case "restart":
			return restart(world, node);
		case "pause":
			return world.pause(node, PAUSE_MS);
		case "partition":
		case "one-way":
			for (const other of world.nodes.filter((each) => each !== node)) {
				world.links.cut(node.home, other.home);
				if (fault === "partition") world.links.cut(other.home, node.home);
			}
			return;
		case "loss":
			world.links.faults.lossPermille = 10 * LOSS_PERCENT;
			return;
		case "skew":
			return node.clock.setRate(SKEW_PERMILLE);
		case "tear":
			return node.flash.arm(world.random, "torn program", 0);
		case "flip":
			node.flash.bytes[placeToFlip(world, node)] ^= 1;
			return restart(world, node);
		case "heal":
			for (const from of world.nodes) for (const to of world.nodes) world.links.mend(from.home, to.home);
			world.links.faults.lossPermille = 0;
	}
}

/** @returns why the fault cannot happen, or "" */
function obstacleOf(world: World, options: Options, fault: PaletteFault, node: SimulatedNode): string {
	if (node.replica === null && ["kill", "pause", "tear", "flip"].includes(fault)) return "it has no power";
	if (fault === "skew" && options.leaseMs + options.holders + options.nodeReadPermille > 0)
		return "leases or local reads of this seed rely on its clock";
	if (fault !== "flip") return "";
	const mayForget = options.faults.some((name) => FORGETTING_FAULTS.includes(name));
	return mayForget || placeToFlip(world, node) < 0 ? "too few other nodes are sure to keep its entries" : "";
}

/** @returns the offset on flash of the newest entry that others can repair, or -1 */
function placeToFlip(world: World, node: SimulatedNode): number {
	const member = node.replica?.member;
	const records = member ? new RotStrikes(world).spareRecords(node, member) : [];
	const record = records.filter(({ first, last }) => last >= first).pop();
	return record === undefined ? -1 : record.place + RECORD_HEADER_BYTES;
}

function restart(world: World, node: SimulatedNode): void {
	if (node.replica !== null) world.crash(node);
	world.boot(node);
}
