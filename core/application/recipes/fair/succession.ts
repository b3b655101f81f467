/**
 * Detects that this board was replaced. In `fairShare`, the safe amount is how much of a shared resource a board may
 * use without a majority. It belongs to a member id, so a replacement board starts to use it as soon as it is a Raft
 * learner, and the old board must stop then. A board that is merely removed or cut off keeps its safe amount, because
 * it may have no successor.
 */
import { NOBODY } from "../../../configuration";
import type { Host } from "../../host";

/**
 * The setting in which a board remembers that it was replaced. After a restart it could not find out again, because
 * nobody sends to a removed member.
 */
const SETTING = "replaced";

export function wasReplaced({ memos }: Host): boolean {
	return Boolean(memos?.read(SETTING));
}

/**
 * @param before the previous result of this function; for the first call, the result of `wasReplaced`
 * @returns true if a committed Raft configuration has given this board's member id to a newer board
 */
export function isReplaced({ memos, node }: Host, before: boolean): boolean {
	if (!node?.member) return before;
	const { journal, raft } = node.member;
	const { configuration } = raft;
	const slot = configuration.slotOf(journal.id);
	const hasSuccessor = slot !== NOBODY && configuration.incarnations[slot] > journal.incarnation;
	// The replacement counts only once it is committed. A successor that is already a voter proves that, because it is
	// promoted only after the configuration that added it as a learner is committed.
	const isProven = hasSuccessor && (before || configuration.isVoter(slot) || raft.commitIndex >= configuration.index);
	if (isProven !== before) memos?.write(SETTING, isProven ? "1" : "");
	return isProven;
}
