/**
 * Finds the cluster that a command connects to: the one on the command line, or else the local cluster.
 */
import type { ClusterId } from "../../platform/node/drivers/cluster-id";
import { addressOf, type NamedEndpoint, noAddress, resolveAll, type Warn } from "../../platform/node/drivers/names";
import type { Endpoint } from "../../platform/node/drivers/network";
import type { ClientSecret } from "../../platform/node/files/secret-file";
import { keyOf } from "../cluster/cluster-key";
import { currentFolder } from "../cluster/project";
import { type ClusterState, isAlive, type MemberRecord, START, statePath } from "../cluster/state";
import { readJson } from "../system/text-file";
import { refused, usage } from "../terminal/exit";
import type { MemberAddress } from "../terminal/parse";
import { identified } from "./identify";

export interface Target extends ClusterId {
	readonly members: readonly NamedEndpoint[];
	readonly warn?: Warn;
	readonly key?: ClientSecret;
	/** Path of the local cluster's control socket; undefined for any other cluster. */
	readonly control?: string;
	/** The launcher's records of the local cluster's boards, or of the processes in their place. */
	readonly boards?: readonly MemberRecord[];
	/** For the local cluster: the present address of a member. */
	readonly locate?: (id: number) => Endpoint | undefined;
}

/** Tests use another path. */
const STATE_PATH_VARIABLE = "BALSA_STATE";

function readState(): ClusterState | undefined {
	const path = process.env[STATE_PATH_VARIABLE] ?? statePath(currentFolder());
	const state = readJson<ClusterState>(path, "a state file");
	if (state === undefined) return undefined;
	const members = Array.isArray(state?.members) ? state.members : [];
	const numbers = [state?.clusterHigh, state?.clusterLow, state?.pid, ...members.map((member) => member?.id)];
	if (state !== null && members.length > 0 && numbers.every(Number.isInteger)) return state;
	throw refused(`${path} does not describe a cluster: start it again with ${START}`);
}

/** @returns the cluster of `npm start` or `balsa start` */
export function localTarget(): Target {
	const state = readState();
	// A launcher that was killed with -9 leaves its state file behind, and another process may use the ports by now.
	if (state === undefined || !isAlive(state.pid))
		throw usage(
			`no cluster runs here: start one with ${START} and wait until it has a leader, or name one with --cluster and --cluster-id`,
		);
	return {
		clusterHigh: state.clusterHigh,
		clusterLow: state.clusterLow,
		members: state.members.map((member) => ({ id: member.id, address: member.address, port: member.port })),
		...keyOf(state),
		control: state.control,
		boards: state.members,
		locate: (id) => readState()?.members.find((member) => member.id === id),
	};
}

export interface TargetOptions {
	cluster?: MemberAddress[] | "mdns";
	clusterId?: ClusterId;
	secretFile?: string;
	/** Prints a warning. */
	warn?: Warn;
}

/** @throws CommandFailure if the host name has no IPv4 address */
export async function resolveMember(member: MemberAddress): Promise<Endpoint> {
	const address = await addressOf(member.host);
	if (address === undefined) throw usage(noAddress(member.host));
	return { id: member.id, address, port: member.port };
}

/** A command may ask for its target several times, and waits and warns only once. */
const RESOLVED = new WeakMap<readonly MemberAddress[], Promise<NamedEndpoint[]>>();

/** @throws CommandFailure if none of the members has an address */
function resolveMembers(members: readonly MemberAddress[], warn: Warn | undefined): Promise<NamedEndpoint[]> {
	const named = members.map(({ host, id, port }) => ({ id, address: host, port }));
	const resolved =
		RESOLVED.get(members) ??
		resolveAll(named, warn).catch((error: Error) => {
			throw usage(error.message);
		});
	RESOLVED.set(members, resolved);
	return resolved;
}

/** @returns the cluster that the options name; without its id, that of the local cluster */
export async function targetOf(options: TargetOptions): Promise<Target> {
	if (options.cluster === undefined) {
		if (options.clusterId !== undefined) throw usage("--cluster-id needs --cluster");
		return { ...localTarget(), ...keyOf(options) };
	}
	if (options.cluster === "mdns") {
		const { discover } = await import("./mdns");
		return { ...keyOf(options), ...(await discover(options.clusterId)) };
	}
	const local = options.clusterId === undefined ? readState() : undefined;
	if (options.clusterId === undefined && local === undefined)
		throw usage("--cluster needs --cluster-id, because every datagram names its cluster");
	const { clusterHigh, clusterLow } = (options.clusterId ?? local) as ClusterId;
	return identified(options.cluster, {
		...(local === undefined ? {} : keyOf(local)),
		...keyOf(options),
		clusterHigh,
		clusterLow,
		members: await resolveMembers(options.cluster, options.warn),
		...(options.warn === undefined ? {} : { warn: options.warn }),
	});
}
