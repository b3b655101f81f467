/** The firmware of profile F, which also says when a long merge begins and ends. */
import { PROFILE_F } from "../../../core/limits.ts";
import { LsmReplica } from "../../../core/replica/lsm/replica.ts";
import { treeEngineOf } from "../../../core/store/lsm/engine.ts";
import { Board } from "../../../firmware/board/board.ts";
import { bootMember } from "../../../firmware/emulated/boot.ts";

class WatchedBoard extends Board {
	private wasMerging = false;

	protected override turn(): void {
		super.turn();
		const isMerging = treeEngineOf(this.node?.member?.machine)?.tree.compaction.isDeep === true;
		if (isMerging !== this.wasMerging)
			this.log(isMerging ? "tree: a merge below level 1 begins" : "tree: that merge has ended");
		this.wasMerging = isMerging;
	}
}

export default function main(): void {
	bootMember(() => new WatchedBoard(LsmReplica, PROFILE_F).start());
}
