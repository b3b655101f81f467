/** etcd's Cluster service: the members, and changes of them. */
import { status, type UntypedServiceImplementation } from "@grpc/grpc-js";
import { UNREACHABLE } from "../../core/reasons.ts";
import type { Membership, Newcomer } from "../../platform/node/client/membership.ts";
import { addressNumber } from "../../platform/node/drivers/network.ts";
import { Administration } from "../admin/administration.ts";
import { resolveMember } from "../connect/target.ts";
import type { Backend } from "./backend.ts";
import { unary } from "./calls.ts";
import { Failure, failureOf } from "./failure.ts";
import { memberMessage, memberOf, nodeAt } from "./member-urls.ts";

interface AddRequest {
	readonly peerURLs: readonly string[];
	readonly isLearner: boolean;
}

interface MemberRequest {
	readonly ID: number;
}

/** Asks a new node for what its URL does not tell. */
async function newcomerAt(backend: Backend, url: string | undefined, timeoutMs: number): Promise<Newcomer> {
	const { at, id, incarnation } = nodeAt(url);
	const { address, port } = await resolveMember({ ...at, id });
	const place = { id, address: addressNumber(address), port };
	if (incarnation !== undefined) return { ...place, incarnation, isWitness: false };
	const { status: found } = await backend.statusAt({ id, address, port }, timeoutMs);
	if (found === undefined) throw failureOf(UNREACHABLE);
	return { ...place, incarnation: found["incarnation"], isWitness: found["witness"] === 1 };
}

export function clusterService(backend: Backend, clientUrl: string): UntypedServiceImplementation {
	/** Makes a change as `balsa member` does, and answers with the members. */
	const administer = async (
		timeoutMs: number,
		change: (administration: Administration) => Promise<Membership>,
	): Promise<{ readonly header: object; readonly members: readonly object[]; readonly membership: Membership }> => {
		const membership = await change(new Administration(backend.client, { timeoutMs, stage: () => undefined }));
		const { leader, rows, term } = membership;
		return {
			header: backend.header({ member: leader, revision: 0, term }),
			members: rows.map((row) => memberMessage(membership, row, clientUrl)),
			membership,
		};
	};
	return {
		MemberList: unary<object>((_request, timeoutMs) => administer(timeoutMs, (tool) => tool.page())),
		MemberAdd: unary<AddRequest>(async ({ isLearner, peerURLs }, timeoutMs) => {
			if (!isLearner)
				throw new Failure(
					status.FAILED_PRECONDITION,
					"LEARNER_FIRST: a new member first copies the log; add it with --learner, then promote it",
				);
			const place = await newcomerAt(backend, peerURLs[0], timeoutMs);
			const answer = await administer(timeoutMs, (tool) => tool.add(place));
			const row = answer.membership.find(place);
			return { ...answer, member: row === undefined ? {} : memberMessage(answer.membership, row, clientUrl) };
		}),
		MemberPromote: unary<MemberRequest>(({ ID }, timeoutMs) =>
			administer(timeoutMs, async (tool) => tool.promote(memberOf(await tool.page(), ID))),
		),
		MemberRemove: unary<MemberRequest>(({ ID }, timeoutMs) =>
			administer(timeoutMs, async (tool) => tool.remove(memberOf(await tool.page(), ID))),
		),
	};
}
