/**
 * Detects a node whose flash was restored from an old image. Such a node boots with a boot number that it has used
 * before, and lacks the votes and entries of its later boots. So members report the latest boot that they know of each
 * other:
 *
 *   node 2, boot 5, from an old image           node 1, which has known boot 7 of node 2
 *     HELLO: is 1 there? This is boot 5   ─────▶
 *                                         ◀─────  HELLO: I know your boot 7
 *     notes on its flash that it is an old image
 *
 * An image from the node's last boot does not repeat a boot number. In that case the leader may still know that the
 * node has acknowledged more entries than it has.
 *
 * The same happens if two boards have a copy of the same flash. The node does not vote before a member has answered, so
 * it cannot break a promise that a candidate or voter knows of. A restore that no member can contradict stays unnoticed.
 */
import { bootName, isOldBoot } from "../../raft/data/claims.ts";
import { HELLO_BOOT, HELLO_KNOWN_BOOT, HELLO_KNOWN_INDEX, TERM } from "../../raft/data/messages.ts";
import { NO_PEER } from "../../raft/data/peer-slots.ts";
import { LEADER } from "../../raft/data/role.ts";
import type { Raft } from "../../raft/raft.ts";

export class Boots {
	/** Identifies this boot in a HELLO (core/raft/data/claims.ts). */
	readonly name: number;
	/** True if another member knows a later boot of this node, or a longer log. */
	isRestored = false;
	private readonly raft: Raft;

	constructor(raft: Raft, epoch: number, random: number) {
		this.raft = raft;
		this.name = bootName(epoch, random);
	}

	/** @returns the latest known boot of the member in `slot`; 0 for none */
	knownOf(slot: number): number {
		return slot < 0 ? 0 : this.raft.claims.bootOf(slot);
	}

	/** @returns the last entry that the member in `slot` has acknowledged, if this node leads; else 0 */
	acknowledgedBy(slot: number): number {
		const { raft } = this;
		return slot >= 0 && raft.role === LEADER && raft.peerKind[slot] !== NO_PEER ? raft.progress.match[slot] : 0;
	}

	/**
	 * Compares boots with the member in `slot`, which has just answered a HELLO of this node.
	 * @param answer the columns of its HELLO
	 * @returns false if the member or this node runs from an old image
	 */
	isLatest(slot: number, answer: Float64Array): boolean {
		const { raft } = this;
		const { claims, log, term } = raft;
		const boot = answer[HELLO_BOOT];
		const known = answer[HELLO_KNOWN_BOOT];
		// Only the leader of a later term can remove acknowledged entries from a log.
		const lacksEntries = answer[TERM] >= term && answer[HELLO_KNOWN_INDEX] > log.lastIndex;
		if (lacksEntries || (known !== 0 && isOldBoot(this.name, known))) {
			// The turn ends this node's incarnation soon. Until then it must not vote.
			this.isRestored = true;
			raft.forgetBoots();
		}
		if (this.isRestored || isOldBoot(boot, claims.bootOf(slot))) return false;
		raft.bootConfirmed(slot, boot);
		return true;
	}
}
