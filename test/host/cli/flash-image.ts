/** Flash of a follower of profile M, for tests that read images. */
import { REGION_LOG } from "../../../core/journal/medium/medium.ts";
import { PROFILE_M } from "../../../core/limits.ts";
import { PARTITION_BYTES } from "../../../platform/node/drivers/flash.ts";
import { WearingNode } from "../../../sim/bench/wear.ts";
import { LoneFollower, put, register } from "../../core/replica/lone-follower.ts";

/** A follower that gets its entries one by one. */
class Follower extends LoneFollower {
	private index = 1;

	constructor() {
		// At this level the slots stay and the count of entries decides on a snapshot, which the tests rely on.
		super(PROFILE_M, PARTITION_BYTES, 1);
		this.append(2, 3, [0, 0], 1, [register(3)]);
	}

	put(term: number, value: string): void {
		const { index } = this;
		const entry = put(term, 1, index, `key${index % 40}`, value);
		this.append(2, term, [index, this.member.journal.lastTerm], index, [entry]);
		this.settle();
		this.index++;
	}
}

/** The follower takes so many snapshots, then gets some more entries in two terms, and starts again between them. */
export function livedFlash(snapshots: number): Uint8Array {
	const node = new Follower();
	for (let i = 1; node.member.snapshots.taken < snapshots; i++) node.put(3, `${i}`.repeat(20));
	for (let more = 0; more < 5; more++) node.put(3, "of term 3");
	node.boot();
	for (let more = 0; more < 3; more++) node.put(5, "of term 5");
	return node.flash.bytes;
}

/** A node whose slots have moved three times. The head of its log is in the gap of the last move. */
export function movedFlash(): Uint8Array {
	const node = new WearingNode({ profile: "M", valueBytes: 256, keys: 20 });
	const { hardState } = node.member.journal;
	while (hardState.moves < 3 || hardState.headInGap < hardState.gapStart + 2) node.put();
	return node.flash.bytes;
}

/** The spare sector stands for the second sector that the follower opens, and has entries. */
export function wornFlash(): Uint8Array {
	const node = new Follower();
	const { log, medium } = node.member.journal;
	const worn = log.ring.headSequence + 1;
	medium.replace(log.ring.placeOf(worn), REGION_LOG);
	while (log.ring.headSequence <= worn) node.put(3, "x".repeat(200));
	return node.flash.bytes;
}

/** The power failed before the trailer of the last record was programmed. */
export function tornFlash(): Uint8Array {
	const node = new Follower();
	for (let i = 1; i <= 5; i++) node.put(3, `${i}`);
	const { flash } = node;
	const { program } = flash;
	let programs = 0;
	flash.program = (offset, source, sourceOffset, length) => {
		// The first one is the record without its trailer.
		if (programs++ === 0) program.call(flash, offset, source, sourceOffset, length);
		else throw new Error("the power failed");
	};
	try {
		node.put(3, "torn");
	} catch {
		// As intended.
	}
	return flash.bytes;
}
