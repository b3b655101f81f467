/**
 * Applies committed entries at a witness: it notes configurations and the applied index. The state machine stays empty, and
 * snapshots hold only the configuration.
 */
import { assert } from "../../assert.ts";
import { ENTRY_CONFIGURATION, ENTRY_HEADER_BYTES, entryLength, entryType } from "../../entry.ts";
import { ROTTEN } from "../../journal/log-reader.ts";
import { Applier } from "./applier.ts";

export class WitnessApplier extends Applier {
	protected override applyEntries(most: number): boolean {
		const { machine, raft, work } = this;
		const { log } = raft;
		const types = raft.build.entryLevels.length;
		const first = raft.appliedIndex + 1;
		const last = raft.applicableIndex();
		let end = last - first < most ? last : first + most - 1;
		for (let index = first; index <= end; index++) {
			const isCached = index >= log.firstCached;
			const at = isCached ? log.startOf(index) : this.locateStored(index);
			if (at === ROTTEN) {
				end = index - 1;
				break;
			}
			if (work.left <= 0) end = index;
			const bytes = isCached ? log.bytes : this.inbox;
			const type = entryType(bytes, at);
			assert(type < types, "a committed entry of an unknown type");
			if (type !== ENTRY_CONFIGURATION) continue;
			this.snapshots.takeConfiguration(bytes, at + ENTRY_HEADER_BYTES, entryLength(bytes, at));
		}
		if (end < first) return false;
		this.entriesApplied += end - first + 1;
		machine.appliedIndex = end;
		raft.applied(end);
		return true;
	}

	protected override applyCarefully(): boolean {
		return false;
	}
}
