/**
 * Members in etcd's form. The URL of a member for its peers is `http://ID@HOST:PORT`, because a node answers only those who
 * know its id. etcd's clients accept no other scheme, although the members speak UDP.
 */
import { status } from "@grpc/grpc-js";
import { isVoting, ROLE_NONE } from "../../core/configuration.ts";
import type { Incarnation, MemberRow, Membership } from "../../platform/node/client/membership.ts";
import { incarnationName } from "../../platform/node/client/membership.ts";
import { addressName } from "../../platform/node/drivers/network.ts";
import { type MemberAddress, type MemberName, memberAddress, memberName } from "../terminal/parse.ts";
import { etcdFailure } from "./failure.ts";

/** A second incarnation of a node that is a member already has its incarnation above these bits of its number. */
const ID_VALUES = 256;

/** @returns etcd's number of a member: that of the node, unless an earlier incarnation of it is a member too */
function numberOf(membership: Membership, { id, incarnation }: Incarnation): number {
	const [first] = membership.incarnationsOf(id);
	return first.incarnation === incarnation ? id : incarnation * ID_VALUES + id;
}

/** @throws Failure if no member has the number */
export function memberOf(membership: Membership, number: number): MemberRow {
	const found = membership.rows.find((row) => numberOf(membership, row) === number);
	if (found === undefined) throw etcdFailure(status.NOT_FOUND, "member not found", "NO_SUCH_MEMBER");
	return found;
}

/** @param clientUrl where clients reach the gateway, and through it each member */
export function memberMessage(membership: Membership, row: MemberRow, clientUrl: string): object {
	const { address, id, port, role } = row;
	return {
		ID: numberOf(membership, row),
		name: incarnationName(row),
		peerURLs: address === 0 ? [] : [`http://${id}@${addressName(address)}:${port}`],
		clientURLs: [clientUrl],
		isLearner: role !== ROLE_NONE && !isVoting(role),
	};
}

/** @returns the node that a URL names @throws Failure if it names none */
export function nodeAt(url: string | undefined): MemberName & { readonly at: MemberAddress } {
	const [, name, address] = /^https?:\/\/([\d.]+)@([^/]+)$/.exec(url ?? "") ?? [];
	try {
		return { ...memberName(name), at: memberAddress(address) };
	} catch {
		throw etcdFailure(status.INVALID_ARGUMENT, "given member URLs are invalid: write http://ID@HOST:PORT", "BAD_URL");
	}
}
