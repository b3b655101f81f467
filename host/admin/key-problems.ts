/** Finds members that have only the old key while a rotation is under way. They drop all that the leader sends. */
import { isVoting } from "../../core/configuration.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import type { Peer, Status } from "../../platform/node/client/client.ts";

/** What helps such a member. */
export const GIVE_NEW_KEY =
	"repeat `balsa secret rotate` with the new key's file, and the old key as --secret-file (docs/security.md)";

/** @returns true if a node has a key, and not the one with which the leader sends */
export function lacksKey(node: Status, leader: Status): boolean {
	return node.keyId > 0 && node.keyId !== leader.keyId && node.otherKeyId !== leader.keyId;
}

/**
 * A member that has only the old key does not answer a client with the new one. Then the sign is a learner that the
 * leader has never heard.
 * @param peers what the leader says of the members
 * @returns a problem of `balsa status` for each such member
 */
export function oldKeyProblems(heard: readonly { id: number; status: Status }[], peers: readonly Peer[]) {
	const leader = heard.find(({ status }) => status.role === LEADER)?.status ?? heard[0]?.status;
	if (leader === undefined || !leader.otherKeyId) return [];
	return peers.flatMap(({ id, level, match, role }) => {
		const node = heard.find((one) => one.id === id)?.status;
		const isUnheard = !isVoting(role) && match === 0 && level === 0;
		if (node === undefined ? !isUnheard : !lacksKey(node, leader)) return [];
		const message =
			node === undefined
				? `member ${id} has never answered, and the cluster uses key ${leader.keyId}. If the member runs, and was formatted with key ${leader.otherKeyId}, ${GIVE_NEW_KEY}`
				: `member ${id} has key ${node.keyId} and the cluster uses key ${leader.keyId}, so it gets no entries: ${GIVE_NEW_KEY}`;
		return [{ code: "OTHER_KEY", members: [id], isClusterWide: false, message }];
	});
}
