/**
 * A safe amount belongs to an id, so it passes to the board that replaces a member. That board starts as soon as the cluster
 * has it as a learner, and the old board must stop then. Being removed or cut off proves nothing of that kind.
 */
import { NOBODY } from "../../../configuration";
import type { Host } from "../../host";

/**
 * The setting in which a board remembers that it was replaced, because nobody tells a removed member again after a
 * restart.
 */
const SETTING = "replaced";

export function wasReplaced({ memos }: Host): boolean {
	return Boolean(memos?.read(SETTING));
}

/**
 * @param before the last result, or at first that of `wasReplaced`
 * @returns true if a later incarnation of this board's member is in a committed configuration
 */
export function isReplaced({ memos, node }: Host, before: boolean): boolean {
	if (!node?.member) return before;
	const { journal, raft } = node.member;
	const { configuration } = raft;
	const slot = configuration.slotOf(journal.id);
	const hasSuccessor = slot !== NOBODY && configuration.incarnations[slot] > journal.incarnation;
	// If the successor is a voter, an earlier configuration has added it as a learner, and that one must be committed.
	const isProven = hasSuccessor && (before || configuration.isVoter(slot) || raft.commitIndex >= configuration.index);
	if (isProven !== before) memos?.write(SETTING, isProven ? "1" : "");
	return isProven;
}
