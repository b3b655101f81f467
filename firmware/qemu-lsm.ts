/** The firmware of an emulated board of profile F: a node with its keys on flash. */
import { PROFILE_F } from "../core/limits";
import { LsmReplica } from "../core/replica/lsm/replica";
import { treeEngineOf } from "../core/store/lsm/engine";
import { print } from "../platform/qemu/board";
import { runNode } from "./qemu-node";

export default function main(): void {
	let wasMerging = false;
	runNode(LsmReplica, PROFILE_F, (replica) => {
		const machine = replica.member?.machine;
		const isMerging = treeEngineOf(machine)?.tree.compaction.isDeep === true;
		if (isMerging !== wasMerging)
			print(isMerging ? "tree: a merge below level 1 begins" : "tree: that merge has ended");
		wasMerging = isMerging;
	});
}
