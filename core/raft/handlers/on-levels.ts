/** LEVELS: the leader asks a node which cluster levels it speaks, and the node answers. */
import { FIRST_LEVEL, LEVELS_AHEAD } from "../data/levels.ts";
import { LEVELS_ASKS, LEVELS_HIGHEST, LEVELS_LOWEST, LEVELS_QUESTION, type Message } from "../data/messages.ts";
import { NO_PEER } from "../data/peer-slots.ts";
import { LEADER } from "../data/role.ts";
import { advanceDraft } from "../rules/change.ts";
import { ignore } from "../rules/credibility.ts";
import { reportLevels } from "../rules/send.ts";
import type { RaftState } from "../state.ts";

/**
 * Answers a leader's request for this node's levels, or records a peer's levels at the leader.
 * @param message of the node's own term
 */
export function onLevels(node: RaftState, message: Message): void {
	const { fields, sender } = message;
	const question = fields[LEVELS_QUESTION];
	const lowest = fields[LEVELS_LOWEST];
	const highest = fields[LEVELS_HIGHEST];
	if (lowest < FIRST_LEVEL || highest < lowest || highest > node.build.highest + LEVELS_AHEAD) {
		ignore(node, message);
		return;
	}
	if (fields[LEVELS_ASKS] === 1) {
		if (node.role !== LEADER) reportLevels(node, sender, question, 0);
		return;
	}
	if (node.role !== LEADER || node.peerKind[sender] === NO_PEER) return;
	node.levels.said(sender, question, lowest, highest);
	advanceDraft(node);
}
