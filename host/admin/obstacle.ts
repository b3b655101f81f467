/** Finds out why a new member cannot copy the log. */
import { LEVEL_NOT_SPOKEN, OTHER_KEY, OTHER_LIMITS, OTHER_MEMBERS } from "../../core/reasons.ts";
import { METRIC_LIMITS } from "../../core/wire/records.ts";
import type { BalsaClient, Peer } from "../../platform/node/client/client.ts";
import { type Incarnation, incarnationName, type Membership } from "../../platform/node/client/membership.ts";
import { profileWith } from "../../platform/node/member/profile.ts";
import { type CommandFailure, failureOf } from "../terminal/exit.ts";

const AGAIN = "Then run this command again";

/** @returns the name of a member's profile; undefined if it does not answer, or has a state machine of its own */
export async function profileAt(client: BalsaClient, id: number, timeoutMs: number): Promise<string | undefined> {
	const metrics = await client.metrics(id, timeoutMs);
	return profileWith(metrics?.samples.find(([metric]) => metric === METRIC_LIMITS)?.[2])?.name;
}

/** @returns a node's row among those of `BalsaClient.peers` */
export function rowOf(peers: readonly Peer[], { id, incarnation }: Incarnation): Peer | undefined {
	return peers.find((peer) => peer.id === id && peer.incarnation === incarnation);
}

/** @param row what the node itself or the leader says of it @returns a failure if its release is too old for the cluster */
export function oldRelease(node: Incarnation, row: Peer | undefined, page: Membership): CommandFailure | undefined {
	const { level } = page.configuration;
	if (!row?.level || row.level >= level) return undefined;
	return failureOf(
		LEVEL_NOT_SPOKEN,
		`${incarnationName(node)} cannot join, because it runs too old a release: the cluster has level ${level}, and the node supports only ${row.level}. Give it the release of the members. ${AGAIN}`,
	);
}

/** Asks the leader about a learner. @returns undefined if the leader knows of nothing that keeps it out */
export async function obstacleOf(
	client: BalsaClient,
	page: Membership,
	learner: Incarnation,
	timeoutMs: number,
): Promise<CommandFailure | undefined> {
	const row = rowOf((await client.peers(page.leader, timeoutMs)).peers, learner);
	const failure = (reason: number, cause: string) =>
		failureOf(reason, `${incarnationName(learner)} stays a learner, because ${cause}. ${AGAIN}`);
	switch (row?.difference) {
		case OTHER_LIMITS: {
			const profile = await profileAt(client, page.leader, timeoutMs);
			const others = profile ? `which has the store in profile ${profile}` : "which runs a state machine of its own";
			return failure(
				OTHER_LIMITS,
				`its profile or its state machine differs from that of the cluster, ${others}. Give a board the firmware of the members, or format a process again with their --profile`,
			);
		}
		case OTHER_MEMBERS:
			return failure(
				OTHER_MEMBERS,
				"it was formatted as a first member of a cluster. Copy its flash if it has ever served, and format it again with --join",
			);
		case OTHER_KEY:
			return failure(OTHER_KEY, "it has another key. Stop it, and give it the cluster's key with `balsa provision`");
		default:
			return oldRelease(learner, row, page);
	}
}
