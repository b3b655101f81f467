/** What happens to the members in the rights trial. */
import { Formatter } from "../../core/journal/boot/format.ts";
import { planLayout } from "../../core/journal/medium/layout.ts";
import { leaveCluster, RECOVERY_STEP, readSurvivor, writingFirstState } from "../../core/replica/recover.ts";
import { atOnce } from "../../core/slices.ts";
import { SECRET } from "../world/sealing.ts";
import { CLUSTER_HIGH, CLUSTER_LOW, type SimulatedNode, type World } from "../world/world.ts";

export function stopAll(world: World): void {
	for (const node of world.nodes) if (node.replica !== null) world.crash(node);
}

export function startAll(world: World): void {
	for (const node of world.nodes) if (node.replica === null) world.boot(node);
}

/** Cuts a member off from the others but not from clients, or connects it again. */
export function isolate(world: World, node: SimulatedNode, isCut: boolean): void {
	const { links } = world;
	const act = isCut ? links.cut.bind(links) : links.mend.bind(links);
	for (const other of world.nodes) {
		act(node.home, other.home);
		act(other.home, node.home);
	}
}

/** Gives all members, which have no power, the state on the flash of one, as a restore does. The cluster keeps its id. */
export function restore(world: World, source: SimulatedNode): void {
	const { limits } = world.options;
	const survivor = readSurvivor(source.flash, limits);
	if (typeof survivor === "number") throw new Error(`the flash of member ${source.id} does not open: ${survivor}`);
	const { store } = survivor;
	leaveCluster(store);
	store.appliedIndex += RECOVERY_STEP;
	const configuration = world.configuration();
	configuration.index = store.appliedIndex;
	for (const { flash, id, incarnation } of world.nodes) {
		flash.wipe();
		const identity = { clusterHigh: CLUSTER_HIGH, clusterLow: CLUSTER_LOW, id, incarnation };
		const formatter = new Formatter(flash, limits, identity, planLayout(flash, limits).snapshotSectors);
		atOnce(writingFirstState(formatter, store, limits, configuration, 0));
		formatter.createHardState();
		formatter.finish(false, 0, [SECRET]);
	}
}
