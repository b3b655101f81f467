/**
 * Lets the snapshot slots move often. A run has too few entries to fill a ring, so each node leaves the rest of its head
 * sector unused, as after a boot, and takes a snapshot every few sectors.
 */
import { SECTOR_HEADER_BYTES } from "../../core/journal/medium/layout.ts";
import type { Member } from "../../core/replica/member.ts";
import type { World } from "../world/world.ts";

const EVERY_MS = 25;
/** Consensus was told the room that the log had before. So many free sectors make up for that. */
const FREE_SECTORS_MIN = 6;

export class RingTurner {
	private readonly world: World;
	private isActive = true;

	constructor(world: World) {
		this.world = world;
		this.plan();
	}

	stop(): void {
		this.isActive = false;
	}

	private plan(): void {
		this.world.after(EVERY_MS, () => {
			if (!this.isActive) return;
			for (const node of this.world.nodes) {
				const member = node.replica?.member;
				if (member?.journal.slotsMove && turn(member)) this.world.wake(node, 0);
			}
			this.plan();
		});
	}
}

/** @returns true if the node is to take a snapshot in its next turn. Only a turn may use the flash, which can fail */
function turn({ journal, raft, snapshots }: Member): boolean {
	const { log } = journal;
	const { ring } = log;
	if (log.headOffset > SECTOR_HEADER_BYTES && ring.freeSectors >= FREE_SECTORS_MIN) log.room = -1;
	if (raft.appliedIndex <= journal.snapshotIndex) return false;
	if (ring.headSequence - ring.sectorOf(journal.snapshotIndex + 1) < ring.layout.snapshotSectors / 2) return false;
	ring.isCrowded = true;
	snapshots.waiting = true;
	return true;
}
